package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.write.PayloadWrite;
import dev.waggle.manager.core.reading.lists.PayloadList;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.object.Config;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import java.util.List;

/** {@code /configs}. */
@RestResource
@Path("/configs")
public class ConfigsResource extends PayloadResource {
  @Inject
  public ConfigsResource(Proposals proposals) {
    super(proposals, PayloadWrite.CONFIGS);
  }

  @GET
  public List<Config> list(@QueryParam("filters") @DefaultValue("") String filters) {
    return PayloadList.configs(proposals.read(), FilterParameter.parse(filters)).orThrow();
  }

  @GET
  @Path("{id}")
  public Config inspect(@PathParam("id") String id) {
    return References.config(proposals.read(), id).orThrow();
  }
}
