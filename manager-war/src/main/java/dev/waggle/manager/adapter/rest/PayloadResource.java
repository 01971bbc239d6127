package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.decision.Command;
import dev.waggle.manager.core.decision.Proposals;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.spec.PayloadSpec;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.Map;

/**
 * The write routes that secrets and configs share.
 *
 * @param <S> the spec in the request body
 */
public abstract class PayloadResource<S extends PayloadSpec> {
  private static final String TEMPLATING_SINCE = "1.37";

  final Proposals proposals;
  private final String kind;
  private final Class<S> specType;

  PayloadResource(Proposals proposals, String kind, Class<S> specType) {
    this.proposals = proposals;
    this.kind = kind;
    this.specType = specType;
  }

  /** Stores a new object and returns its id. */
  abstract String store(S spec);

  abstract Command<?> updateCommand(String id, long version, S spec);

  abstract Command<?> removeCommand(String id);

  @POST
  @Path("create")
  public Response create(@Context ContainerRequestContext request, byte[] body) {
    S spec = RequestBody.decode(body, specType);
    ApiVersion asked = ApiVersionFilter.of(request);
    if (spec.templating().isPresent() && asked.isBelow(TEMPLATING_SINCE)) {
      throw new RejectedException(
          Rejection.badParameter(
              kind + " templating is not supported on the specified API version: " + asked));
    }
    return Response.status(201).entity(Map.of("ID", store(spec))).build();
  }

  @POST
  @Path("{id}/update")
  public Response update(
      @PathParam("id") String id,
      @QueryParam("version") @DefaultValue("") String version,
      byte[] body) {
    S spec = RequestBody.decode(body, specType);
    proposals.submit(updateCommand(id, VersionParameter.parseShort(kind, version), spec));
    return EmptyAnswer.ok();
  }

  @DELETE
  @Path("{id}")
  public Response remove(@PathParam("id") String id) {
    proposals.submit(removeCommand(id));
    return Response.noContent().build();
  }
}
