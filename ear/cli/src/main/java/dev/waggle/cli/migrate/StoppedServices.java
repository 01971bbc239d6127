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
 * Stops an imported service, and records in its labels how to start it. Starting then needs neither
 * Docker's swarm nor a file, and {@code docker stack deploy} removes the labels.
 *
 * <p>A replicated service is scaled to zero. A global service cannot be scaled or change its mode,
 * so it gets a constraint that no node meets.
 */
final class StoppedServices {
  private static final String PREFIX = "dev.waggle.import.";

  /** Label: the original number of replicas or completions, or {@code global}. */
  static final String COUNT = PREFIX + "stopped";

  /** Label: the hosts that have the service's local volumes. */
  static final String VOLUMES = PREFIX + "volumes";

  /** Label: why {@code import --start} starts the service only when given its name. */
  static final String BY_NAME = PREFIX + "by-name";

  /** Label: the service is stopped only to claim its ports, and the import itself starts it. */
  static final String STARTING = PREFIX + "starting";

  /** Label: ports that Docker assigned. The spec names them until the start, to claim them. */
  private static final String PORTS = PREFIX + "ports";

  private static final String NO_NODE = "node.id==stopped-by-waggle-import";

  private StoppedServices() {}

  static boolean isStopped(ServiceSpec spec) {
    return spec.labelsOrEmpty().containsKey(COUNT);
  }

  static boolean isStarting(ServiceSpec spec) {
    return spec.labelsOrEmpty().containsKey(STARTING);
  }

  /**
   * Returns a copy of the spec that runs no tasks.
   *
   * @param endpoint the endpoint with the ports that Docker assigned
   * @param conditions the labels {@link #VOLUMES}, {@link #BY_NAME} and {@link #STARTING}, where
   *     they apply
   */
  static ServiceSpec stop(ServiceSpec spec, Endpoint endpoint, Map<String, String> conditions) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.putAll(conditions);
    List<PortConfig> chosen = chosenPorts(spec, endpoint);
    if (!chosen.isEmpty()) {
      labels.put(
          PORTS,
          chosen.stream().map(StoppedServices::publishedPortKey).collect(Collectors.joining(",")));
    }
    ServiceSpec pinned = withChosenPorts(spec, endpoint);
    if (isScalable(spec)) {
      labels.put(COUNT, Long.toString(spec.modeOrDefault().wantedTasks()));
      return withCount(pinned, 0).withLabels(labels);
    }
    labels.put(COUNT, "global");
    List<String> constraints = new ArrayList<>(Constraints.of(spec));
    constraints.add(NO_NODE);
    return Constraints.replace(pinned, constraints).withLabels(labels);
  }

  /** Undoes {@link #stop}, but keeps the operator's changes since then, including scaling. */
  static ServiceSpec start(ServiceSpec spec) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    String count = labels.getOrDefault(COUNT, "");
    List<String> chosen = List.of(labels.getOrDefault(PORTS, "").split(",", -1));
    labels.keySet().removeIf(key -> key.startsWith(PREFIX));
    ServiceSpec started =
        withPorts(
            Constraints.replace(
                spec.withLabels(labels),
                Constraints.of(spec).stream().filter(one -> !one.equals(NO_NODE)).toList()),
            ports(spec).stream()
                .map(p ->
                    chosen.contains(publishedPortKey(p))
                        ? p.withPublishedPort(Optional.empty())
                        : p)
                .toList());
    return isScalable(spec) && spec.modeOrDefault().wantedTasks() == 0 && count.matches("\\d{1,9}")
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
    return withPorts(spec, endpoint.forSpec(spec).portsOrEmpty());
  }

  static String publishedPortKey(PortConfig port) {
    return port.publishedPortOrZero() + "/" + port.protocolOrDefault().apiName();
  }

  /** Describes the service's size, such as {@code 3 replicas}. */
  static String size(ServiceSpec spec) {
    ServiceMode mode = spec.modeOrDefault();
    return isScalable(spec)
        ? Words.count(mode.wantedTasks(), mode.isJob() ? "completion" : "replica")
        : mode.apiName();
  }

  static boolean isScalable(ServiceSpec spec) {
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
