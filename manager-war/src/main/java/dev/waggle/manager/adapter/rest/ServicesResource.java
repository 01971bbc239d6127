package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.list.ServiceForms;
import dev.waggle.manager.adapter.rest.warn.ServiceWarnings;
import dev.waggle.manager.adapter.rest.write.ServiceWrite;
import dev.waggle.manager.adapter.rest.write.WriteInput;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.membership.cluster.Rehearsals;
import dev.waggle.manager.core.reading.lists.ServiceList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.validation.SpecDefaults;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code /services}. */
@RestResource
@Path("/services")
public class ServicesResource {
  private final Proposals proposals;
  private final HostEngine engine;
  private final ServiceForms forms = new ServiceForms();

  @Inject
  public ServicesResource(Proposals proposals, HostEngine engine) {
    this.engine = engine;
    this.proposals = proposals;
  }

  @GET
  public List<Service> list(
      @Context HttpServletRequest request,
      @QueryParam("filters") @DefaultValue("") String filters,
      @QueryParam("status") @DefaultValue("") String status) {
    ApiVersion version = ApiVersionFilter.of(request);
    boolean withStatus = !version.isBelow("1.41") && QueryFlag.strict("status", status);
    ClusterState state = proposals.read();
    List<Service> stored = ServiceList.of(state, FilterParameter.parse(filters)).orThrow();
    KeyScope scope = KeyScope.of(proposals);
    if (scope.key().isEmpty()) {
      return forms.list(state, stored, version, withStatus);
    }
    List<Service> own = stored.stream().filter(service -> scope.sees(state, service)).toList();
    return forms.list(state, own, version, withStatus).stream()
        .map(KeyScope::withoutValues)
        .toList();
  }

  @GET
  @Path("{id}")
  public Service inspect(
      @Context HttpServletRequest request,
      @PathParam("id") String id,
      @QueryParam("insertDefaults") @DefaultValue("") String insertDefaults) {
    boolean withDefaults = QueryFlag.strict("insertDefaults", insertDefaults);
    KeyScope scope = KeyScope.of(proposals);
    Service whole =
        ServiceForms.toApi(scope.service(proposals.read(), id), ApiVersionFilter.of(request));
    Service service = scope.key().isEmpty() ? whole : KeyScope.withoutValues(whole);
    return withDefaults ? service.withSpec(SpecDefaults.service(service.spec())) : service;
  }

  @GET
  @Path("{id}/logs")
  public Response logs(
      @Context HttpServletRequest request, @Context UriInfo uri, @PathParam("id") String id) {
    LogRequestCheck logs =
        new LogRequestCheck(uri.getQueryParameters(), ApiVersionFilter.of(request));
    ClusterState state = proposals.read();
    return logs.answer(logs.ofService(state, KeyScope.of(proposals).service(state, id).key()));
  }

  @POST
  @Path("create")
  public Response create(
      @Context HttpServletRequest request,
      @HeaderParam("X-Registry-Auth") @Nullable String registryAuth,
      byte[] body) {
    WriteInput input = ApiVersionFilter.toWrite(request, body, Optional.ofNullable(registryAuth));
    ServiceWrite write = ServiceWrite.create(input, pinning(request));
    ServiceId id = proposals.submit(write.command());
    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    answer.put("ID", id.value());
    answer.put(
        "Warnings",
        write.addWarnings(storedWarnings(id, write)).addWarnings(rehearsalNotice()).warnings());
    return Response.status(201).entity(answer).build();
  }

  @POST
  @Path("{id}/update")
  public Map<String, @Nullable Object> update(
      @Context HttpServletRequest request,
      @PathParam("id") String id,
      @QueryParam("version") @DefaultValue("") String version,
      @QueryParam("rollback") @DefaultValue("") String rollback,
      @QueryParam("registryAuthFrom") @DefaultValue("") String registryAuthFrom,
      @HeaderParam("X-Registry-Auth") @Nullable String registryAuth,
      byte[] body) {
    WriteInput input = ApiVersionFilter.toWrite(request, body, Optional.ofNullable(registryAuth));
    ServiceWrite.Options options = new ServiceWrite.Options(version, rollback, registryAuthFrom);
    ServiceWrite write = ServiceWrite.update(id, options, input, pinning(request));
    ServiceId updated = proposals.submit(write.command());

    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    answer.put(
        "Warnings",
        write
            .addWarnings(storedWarnings(updated, write))
            .addWarnings(rehearsalNotice())
            .warnings());
    return answer;
  }

  private List<String> storedWarnings(ServiceId id, ServiceWrite write) {
    ClusterState state = proposals.stale();
    return state.services().get(id).stream()
        .flatMap(service ->
            Stream.concat(
                ServiceWarnings.ofStored(state, service, write.sent()).stream(),
                Drift.warning(state, service).stream()))
        .toList();
  }

  private List<String> rehearsalNotice() {
    return Rehearsals.notice(proposals.stale()).stream().toList();
  }

  /** Resolves digests for old clients. Reads the state first, so that a worker fails early. */
  private ServiceWrite.Pinning pinning(HttpServletRequest request) {
    if (!ApiVersionFilter.of(request).isBelow(PinnedSpec.BY_CLIENT_SINCE)) {
      return ServiceWrite.Pinning.NONE;
    }
    return (spec, stored, auth) -> {
      ClusterState state = proposals.read();
      return PinnedSpec.of(
          spec,
          stored.apply(state),
          image ->
              engine
                  .lookUp(
                      image,
                      RegistrySecrets.logins(state, spec.taskTemplateOrEmpty(), auth.apply(state)))
                  .found()
                  .map(HostEngine.Manifest::digest));
    };
  }

  @DELETE
  @Path("{id}")
  public Response remove(@PathParam("id") String id) {
    proposals.submit(KeyScope.of(proposals).onRun(id, false, ServiceCommands.remove(id)));
    return EmptyAnswer.ok();
  }
}
