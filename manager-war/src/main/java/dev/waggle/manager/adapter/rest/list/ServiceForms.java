package dev.waggle.manager.adapter.rest.list;

import dev.waggle.manager.core.reading.lists.ServiceStatusCounts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.ServiceStatus;
import dev.waggle.model.validation.OlderApi;
import java.util.List;
import java.util.Optional;

/** Services as a version of the API shows them. Thread-safe. */
public final class ServiceForms {
  // One for each kind of list, so that clients of both do not replace each other's entries.
  private final JsonCache plain = new JsonCache();
  private final JsonCache withCounts = new JsonCache();

  private record Form(int minor, Optional<ServiceStatus> status) {}

  public static Service toApi(Service stored, ApiVersion version) {
    return convert(stored, new Form(version.minor(), Optional.empty()));
  }

  /**
   * A list of services.
   *
   * @param withStatus whether each says how many of its tasks run
   */
  public CachedList<Service, ?> list(
      ClusterState state, List<Service> stored, ApiVersion version, boolean withStatus) {
    int minor = OlderApi.answerVersion(version.minor());
    return new CachedList<Service, Form>(
        withStatus ? withCounts : plain,
        stored,
        service ->
            new Form(
                minor,
                withStatus
                    ? Optional.of(ServiceStatusCounts.of(state, service))
                    : Optional.empty()),
        ServiceForms::convert);
  }

  private static Service convert(Service stored, Form form) {
    Service service = stored.withSpec(OlderApi.answer(stored.spec(), form.minor()));
    return form.status().isPresent() ? service.withServiceStatus(form.status()) : service;
  }
}
