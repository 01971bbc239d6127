package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.task.Listener;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether a service's tasks listen where the proxy connects for a site, as their agents report it.
 * It looks at the tasks of the current spec on nodes that are not down.
 *
 * @param cause present if the state is {@code WRONG} or {@code SILENT}. Viewers read it, so it
 *     quotes only ports
 */
public record ListenerCheck(State state, Optional<String> cause) {
  /** Of several tasks, the first state in this order counts. */
  public enum State {
    /** A program opens its ports one by one, so allow for the grace period. */
    WRONG,
    /** A task listens nowhere yet, and is in no crash loop. It may only be slow. */
    SILENT,
    /** A task is starting, or its node does not answer. Its agent has yet to report. */
    PENDING,
    /** No task runs, a node cannot tell, or the labels do not say where the proxy connects. */
    UNKNOWN,
    LISTENS
  }

  static final ListenerCheck UNKNOWN = new ListenerCheck(State.UNKNOWN, Optional.empty());
  private static final int MAX_PORTS_NAMED = 5;

  public static ListenerCheck of(ClusterState state, Service service, Site site) {
    TraefikLabels labels = TraefikLabels.of(service.spec());
    Optional<Integer> port =
        labels
            .port(site.router())
            .filter(text -> text.matches("[1-9][0-9]{0,4}"))
            .map(Integer::valueOf);
    if (!site.checked() || site.router().isEmpty() || port.isEmpty() || hasServerUrl(labels)) {
      return UNKNOWN;
    }
    String network =
        Stream.of("traefik.swarm.network", "traefik.docker.network")
            .flatMap(key -> Stream.ofNullable(labels.labels().get(key)))
            .findFirst()
            .orElse(Site.NETWORK);
    return state
        .streamTasksOf(service.id())
        .filter(task -> DesiredState.isWanted(task) && !TaskStaleness.isDirty(state, service, task))
        .filter(task ->
            task.nodeId()
                .flatMap(state.nodes()::get)
                .filter(node -> node.status().state() != NodeState.DOWN)
                .isPresent())
        .filter(task -> task.state() == TaskState.STARTING || task.state() == TaskState.RUNNING)
        .map(task -> ofTask(state, task, site, network, port.get()))
        .min(Comparator.comparing(ListenerCheck::state))
        .orElse(UNKNOWN);
  }

  boolean missesPort() {
    return state == State.WRONG || state == State.SILENT;
  }

  private static boolean hasServerUrl(TraefikLabels labels) {
    return labels.labels().keySet().stream().anyMatch(key -> key.endsWith(".server.url"));
  }

  private static ListenerCheck ofTask(
      ClusterState state, Task task, Site site, String network, int port) {
    if (task.state() == TaskState.STARTING) {
      return new ListenerCheck(State.PENDING, Optional.empty());
    }
    List<String> addresses =
        task.attachmentsOrEmpty().stream()
            .filter(attachment -> attachment.network().name().equals(network))
            .flatMap(attachment -> attachment.addresses().stream())
            .map(address -> Ipv6.canonical(address.replaceFirst("/.*", "")))
            .toList();
    List<Listener> all = task.status().containerBookkeeping().listeners().orElse(null);
    if (all == null || addresses.isEmpty()) {
      return UNKNOWN;
    }
    List<Listener> onPort = all.stream().filter(one -> one.port() == port).toList();
    if (onPort.stream()
        .anyMatch(one -> one.isOnAllAddresses() || addresses.contains(one.address()))) {
      return new ListenerCheck(State.LISTENS, Optional.empty());
    }
    if (!NodeConditions.isHeard(state, task)) {
      return new ListenerCheck(State.PENDING, Optional.empty());
    }
    String cause;
    if (all.isEmpty()) {
      cause =
          "%1$s listens on no port: see docker service logs %1$s. If it only starts slowly, give it a health check"
              .formatted(site.service());
    } else if (onPort.isEmpty()) {
      cause =
          "%s listens on port %s, not on %s: name the port that it listens on. If it only starts slowly, give it a health check"
              .formatted(site.service(), ports(all), port);
    } else {
      cause =
          "%s listens on port %s only on one address: let it listen on 0.0.0.0"
              .formatted(site.service(), port);
    }
    boolean mayBeSlow = all.isEmpty() && CrashLoop.of(state, task).isEmpty();
    return new ListenerCheck(mayBeSlow ? State.SILENT : State.WRONG, Optional.of(cause));
  }

  private static String ports(List<Listener> listeners) {
    return listeners.stream()
        .map(Listener::port)
        .distinct()
        .sorted()
        .limit(MAX_PORTS_NAMED)
        .map(String::valueOf)
        .collect(Collectors.joining(" and "));
  }
}
