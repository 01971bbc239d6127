package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.write.PayloadWrite;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.reading.lists.PayloadList;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.object.Secret;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import java.util.List;

/** {@code /secrets}. */
@RestResource
@Path("/secrets")
public class SecretsResource extends PayloadResource {
  private final HostEngine engine;

  @Inject
  public SecretsResource(Proposals proposals, HostEngine engine) {
    super(proposals, PayloadWrite.SECRETS);
    this.engine = engine;
  }

  @Override
  void requireDriver(String driver) {
    proposals.stale(); // on a worker, fail with "not a manager" first
    engine.secretDrivers().require(driver);
  }

  @Override
  List<String> driverWarnings() {
    return engine.secretDrivers().warnings();
  }

  @GET
  public List<Secret> list(@QueryParam("filters") @DefaultValue("") String filters) {
    return PayloadList.secrets(proposals.read(), FilterParameter.parse(filters)).orThrow();
  }

  @GET
  @Path("{id}")
  public Secret inspect(@PathParam("id") String id) {
    return References.secret(proposals.read(), id).orThrow();
  }
}
