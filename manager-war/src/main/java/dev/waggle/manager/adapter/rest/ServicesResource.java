package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.cluster.HostEngine;
import dev.waggle.manager.core.decision.Proposals;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.query.LazyList;
import dev.waggle.manager.core.query.References;
import dev.waggle.manager.core.query.ServiceList;
import dev.waggle.manager.core.query.ServiceStatusCounts;
import dev.waggle.manager.core.service.ServiceCommands;
import dev.waggle.manager.core.service.ServiceUpdate;
import dev.waggle.manager.core.service.ServiceUpdate.AuthFrom;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.ByEngine;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.ContainerSpec;
import dev.waggle.model.spec.ServiceSpec;
import dev.waggle.model.validation.OlderApi;
import dev.waggle.model.validation.SpecDefaults;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code /services}. */
@RestResource
@Path("/services")
public class ServicesResource {
  private final Proposals proposals;
  private final HostEngine engine;

  @Inject
  public ServicesResource(Proposals proposals, HostEngine engine) {
    this.engine = engine;
    this.proposals = proposals;
  }

  @GET
  public List<Service> list(
      @Context ContainerRequestContext request,
      @QueryParam("filters") @DefaultValue("") String filters,
      @QueryParam("status") @DefaultValue("") String status) {
    boolean counted =
        !ApiVersionFilter.of(request).isBelow("1.41") && QueryFlag.strict("status", status);
    ClusterState state = proposals.read();
    return LazyList.of(
        ServiceList.of(state, FilterParameter.parse(filters)).orThrow(),
        service ->
            counted
                ? shown(request, service).withServiceStatus(ServiceStatusCounts.of(state, service))
                : shown(request, service));
  }

  @GET
  @Path("{id}")
  public Service inspect(
      @Context ContainerRequestContext request,
      @PathParam("id") String id,
      @QueryParam("insertDefaults") @DefaultValue("") String insertDefaults) {
    boolean filled = QueryFlag.strict("insertDefaults", insertDefaults);
    Service service = shown(request, References.service(proposals.read(), id).orThrow());
    return filled ? service.withSpec(SpecDefaults.service(service.spec())) : service;
  }

  private static Service shown(ContainerRequestContext request, Service service) {
    return service.withSpec(OlderApi.answer(service.spec(), ApiVersionFilter.of(request).minor()));
  }

  @GET
  @Path("{id}/logs")
  public Response logs(@Context ContainerRequestContext request, @PathParam("id") String id) {
    LogRequest logs = LogRequest.of(request);
    return logs.answer(logs.ofService(proposals.read(), id));
  }

  @POST
  @Path("create")
  public Response create(
      @Context ContainerRequestContext request,
      @HeaderParam("X-Registry-Auth") @Nullable String registryAuth,
      byte[] body) {
    Optional<String> auth = Optional.ofNullable(registryAuth);
    PinnedSpec pinned = pinned(request, spec(request, body), state -> "", state -> auth);
    ServiceId id = proposals.submit(ServiceCommands.create(pinned.spec(), auth));
    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    answer.put("ID", id.value());
    answer.put("Warnings", pinned.warnings());
    return Response.status(201).entity(answer).build();
  }

  @POST
  @Path("{id}/update")
  public Map<String, @Nullable Object> update(
      @Context ContainerRequestContext request,
      @PathParam("id") String id,
      @QueryParam("version") @DefaultValue("") String version,
      @QueryParam("rollback") @DefaultValue("") String rollback,
      @QueryParam("registryAuthFrom") @DefaultValue("") String registryAuthFrom,
      @HeaderParam("X-Registry-Auth") @Nullable String registryAuth,
      byte[] body) {
    ServiceSpec spec = spec(request, body);
    long index = VersionParameter.parse("service", version);
    AuthFrom authFrom = authFrom(registryAuthFrom);
    Optional<String> auth = Optional.ofNullable(registryAuth);
    PinnedSpec pinned =
        isRollback(rollback)
            ? new PinnedSpec(spec, null)
            : pinned(
                request,
                spec,
                state -> storedImage(state, id),
                state -> auth.or(() -> storedAuth(state, id, authFrom)));
    ServiceUpdate wanted = new ServiceUpdate(index, pinned.spec(), auth, authFrom);
    proposals.submit(
        isRollback(rollback)
            ? ServiceCommands.rollback(id, wanted)
            : ServiceCommands.update(id, wanted));
    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    answer.put("Warnings", pinned.warnings());
    return answer;
  }

  /** The state is read first, so a node that cannot serve asks no registry. */
  private PinnedSpec pinned(
      ContainerRequestContext request,
      ServiceSpec spec,
      Function<ClusterState, String> stored,
      Function<ClusterState, Optional<String>> auth) {
    if (!ApiVersionFilter.of(request).isBelow(PinnedSpec.BY_CLIENT_SINCE)) {
      return new PinnedSpec(spec, null);
    }
    ClusterState state = proposals.read();
    return PinnedSpec.of(
        spec, stored.apply(state), image -> engine.digest(image, auth.apply(state)));
  }

  private static String storedImage(ClusterState state, String id) {
    return References.service(state, id)
        .orThrow()
        .spec()
        .taskTemplateOrEmpty()
        .containerSpec()
        .map(ContainerSpec::imageOrEmpty)
        .orElse("");
  }

  private static Optional<String> storedAuth(ClusterState state, String id, AuthFrom from) {
    Service.Bookkeeping kept = References.service(state, id).orThrow().bookkeeping();
    return from == AuthFrom.SPEC ? kept.registryAuth() : kept.previousRegistryAuth();
  }

  private static boolean isRollback(String rollback) {
    if (rollback.isEmpty() || rollback.equals("none")) {
      return false;
    }
    if (rollback.equals("previous")) {
      return true;
    }
    throw new RejectedException(
        new ByEngine(EngineKind.SYSTEM, "unrecognized rollback option " + rollback));
  }

  private static AuthFrom authFrom(String word) {
    return switch (word) {
      case "", "spec" -> AuthFrom.SPEC;
      case "previous-spec" -> AuthFrom.PREVIOUS_SPEC;
      default ->
          throw new RejectedException(
              Rejection.badParameter("invalid registryAuthFrom '" + word + "'"));
    };
  }

  /** Fields that are newer than the asked version are dropped without a word, as Docker does. */
  private static ServiceSpec spec(ContainerRequestContext request, byte[] body) {
    ServiceSpec sent = RequestBody.decode(body, ServiceSpec.class);
    return ApiVersionFilter.isNamed(request)
        ? OlderApi.request(sent, ApiVersionFilter.of(request).minor())
        : OlderApi.unversioned(sent);
  }

  @DELETE
  @Path("{id}")
  public Response remove(@PathParam("id") String id) {
    proposals.submit(ServiceCommands.remove(id));
    return EmptyAnswer.ok();
  }
}
