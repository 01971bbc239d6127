package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.write.PayloadWrite;
import dev.waggle.manager.core.decision.Proposals;
import dev.waggle.manager.core.query.References;
import dev.waggle.manager.core.query.SecretList;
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
  @Inject
  public SecretsResource(Proposals proposals) {
    super(proposals, PayloadWrite.SECRETS);
  }

  @GET
  public List<Secret> list(@QueryParam("filters") @DefaultValue("") String filters) {
    return SecretList.of(proposals.read(), FilterParameter.parse(filters)).orThrow();
  }

  @GET
  @Path("{id}")
  public Secret inspect(@PathParam("id") String id) {
    return References.secret(proposals.read(), id).orThrow();
  }
}
