package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.deciders.update.UpdateRules;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.network.ResolutionMode;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Names each reason why a service with a site or a published port may lose requests in a release.
 */
final class LostRequests {
  private LostRequests() {}

  static Optional<String> warning(ForecastTrace trace, ServiceEffect effect) {
    ClusterState last = trace.latest();
    Service service = last.services().get(effect.service().id()).orElse(null);
    boolean replaces =
        effect.stops().findAny().isPresent() && effect.starts().findAny().isPresent();
    if (service == null
        || service.spec().isJob()
        || !trace.isInRequest(service.id())
        || !replaces
        || effect.runningBefore() == 0) {
      return Optional.empty();
    }
    ServiceSpec spec = service.spec();
    List<PortConfig> ports = spec.portsOrEmpty();
    boolean hasSite = !Site.of(spec).isEmpty();
    if (!hasSite && ports.isEmpty()) {
      return Optional.empty();
    }
    List<String> reasons = new ArrayList<>();
    if (ports.stream().anyMatch(port -> port.publishModeOrDefault() == PublishMode.HOST)) {
      reasons.add("A port in host mode is closed while its node's task is replaced.");
    } else if (effect.trace().minRunning() == 0) {
      // With start-first two tasks would write to the same files.
      reasons.add(
          Warnings.hasLocalData(last, service) || UpdateRules.of(service).isStartFirst()
              ? "It stops before it starts again, as a service with local data should."
              : "It stops before it starts again: write \"order: start-first\" in update_config.");
    }
    if (lacksHealthCheck(spec.taskTemplateOrEmpty().containerOrEmpty())) {
      reasons.add(
          "A new task gets requests before it listens, unless its image has a health check: add a healthcheck.");
    }
    if (hasSite && isBalancedByProxy(spec)) {
      reasons.add(
          "With sticky sessions, dnsrr or lbswarm=false, the proxy uses a stopped task for some seconds.");
    }
    return reasons.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Service " + service.name() + " may lose requests. " + String.join(" ", reasons));
  }

  /** A check without a test adjusts the image's own. */
  private static boolean lacksHealthCheck(ContainerSpec container) {
    return container.healthcheck().map(Healthcheck::isDisabled).orElse(true);
  }

  /** The rule of {@code examples/https/api.lua}, which turns lbswarm on for all other services. */
  private static boolean isBalancedByProxy(ServiceSpec spec) {
    Map<String, String> labels = TraefikLabels.of(spec).labels();
    return labels.keySet().stream()
        .filter(key -> key.endsWith(".lbswarm"))
        .findFirst()
        .map(key -> "false".equalsIgnoreCase(labels.get(key)))
        .orElseGet(() ->
            labels.keySet().stream().anyMatch(key -> key.contains(".loadbalancer.sticky"))
                || spec.endpointSpec()
                    .filter(endpoint -> endpoint.modeOrDefault() == ResolutionMode.DNSRR)
                    .isPresent());
  }
}
