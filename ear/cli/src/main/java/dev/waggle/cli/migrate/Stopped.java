package dev.waggle.cli.migrate;

import dev.waggle.model.meta.Words;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A service without tasks whose labels say how to start it. So the start needs neither Docker's
 * swarm nor a file, and {@code docker stack deploy} removes every trace.
 *
 * <p>A count becomes zero. A global mode has none and cannot be changed later, so it gets a
 * constraint that no node meets.
 */
final class Stopped {
  private static final String PREFIX = "dev.waggle.import.";

  /** The replicas or completions that it had, or {@code global}. */
  static final String COUNT = PREFIX + "stopped";

  /** The hosts that have its volumes. */
  static final String VOLUMES = PREFIX + "volumes";

  /** Why it starts only when it is named. */
  static final String BY_NAME = PREFIX + "by-name";

  /** The mark of a service that is stopped only to claim its ports: the import itself starts it. */
  static final String STARTING = PREFIX + "starting";

  /** Published ports that the spec names only until the start; the service then keeps them. */
  private static final String PORTS = PREFIX + "ports";

  private static final String NOWHERE = "node.id==stopped-by-waggle-import";

  private Stopped() {}

  static boolean is(ServiceSpec spec) {
    return spec.labelsOrEmpty().containsKey(COUNT);
  }

  static boolean isStarting(ServiceSpec spec) {
    return spec.labelsOrEmpty().containsKey(STARTING);
  }

  /**
   * The spec that starts nothing.
   *
   * @param endpoint has the ports that Docker chose
   * @param conditions the labels {@link #VOLUMES}, {@link #BY_NAME} and {@link #STARTING}, where
   *     they apply
   */
  static ServiceSpec stop(ServiceSpec spec, Endpoint endpoint, Map<String, String> conditions) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.putAll(conditions);
    List<PortConfig> chosen = chosenPorts(spec, endpoint);
    if (!chosen.isEmpty()) {
      labels.put(PORTS, chosen.stream().map(Stopped::outside).collect(Collectors.joining(",")));
    }
    ServiceSpec pinned = withChosenPorts(spec, endpoint);
    if (isCounted(spec)) {
      labels.put(COUNT, Long.toString(spec.modeOrDefault().wantedTasks()));
      return withCount(pinned, 0).withLabels(labels);
    }
    labels.put(COUNT, "global");
    List<String> constraints = new ArrayList<>(Constraints.of(spec));
    constraints.add(NOWHERE);
    return Constraints.replaced(pinned, constraints).withLabels(labels);
  }

  /** The spec before {@link #stop}, with all that the operator has changed since, a count too. */
  static ServiceSpec start(ServiceSpec spec) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    String count = labels.getOrDefault(COUNT, "");
    List<String> chosen = List.of(labels.getOrDefault(PORTS, "").split(",", -1));
    labels.keySet().removeIf(key -> key.startsWith(PREFIX));
    ServiceSpec started =
        withPorts(
            Constraints.replaced(
                spec.withLabels(labels),
                Constraints.of(spec).stream().filter(one -> !one.equals(NOWHERE)).toList()),
            ports(spec).stream()
                .map(p -> chosen.contains(outside(p)) ? p.withPublishedPort(Optional.empty()) : p)
                .toList());
    return isCounted(spec) && spec.modeOrDefault().wantedTasks() == 0 && count.matches("\\d{1,9}")
        ? withCount(started, Long.parseLong(count))
        : started;
  }

  static List<PortConfig> ports(ServiceSpec spec) {
    return spec.endpointSpec().map(endpoint -> endpoint.portsOrEmpty()).orElse(List.of());
  }

  /** The published ports that the swarm chose because the spec names none. */
  static List<PortConfig> chosenPorts(ServiceSpec spec, Endpoint endpoint) {
    return ports(withChosenPorts(spec, endpoint)).stream()
        .filter(port -> !ports(spec).contains(port) && !port.isDynamic())
        .toList();
  }

  static ServiceSpec withChosenPorts(ServiceSpec spec, Endpoint endpoint) {
    return withPorts(spec, endpoint.changedTo(spec).portsOrEmpty());
  }

  static String outside(PortConfig port) {
    return port.publishedPortOrZero() + "/" + port.protocolOrDefault().apiName();
  }

  /** Such as {@code 3 replicas}. */
  static String size(ServiceSpec spec) {
    ServiceMode mode = spec.modeOrDefault();
    return isCounted(spec)
        ? Words.count(mode.wantedTasks(), mode.isJob() ? "completion" : "replica")
        : mode.apiName();
  }

  static boolean isCounted(ServiceSpec spec) {
    return spec.isReplicated() || spec.modeOrDefault() instanceof ServiceMode.ReplicatedJob;
  }

  private static ServiceSpec withPorts(ServiceSpec spec, List<PortConfig> ports) {
    return ports.isEmpty()
        ? spec
        : spec.withEndpointSpec(spec.endpointSpec().map(endpoint -> endpoint.withPorts(ports)));
  }

  private static ServiceSpec withCount(ServiceSpec spec, long count) {
    return spec.modeOrDefault() instanceof ServiceMode.ReplicatedJob job
        ? spec.withMode(new ServiceMode.ReplicatedJob(job.maxConcurrent(), Optional.of(count)))
        : spec.withReplicas(count);
  }
}
