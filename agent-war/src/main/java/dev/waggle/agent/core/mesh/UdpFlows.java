package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.spec.network.PortProtocol;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which UDP conntrack entries to delete. An entry lasts while its sender keeps sending, so
 * it would stay bound to a removed task, or to no task, forever.
 */
public final class UdpFlows {
  public static final UdpFlows NONE = new UdpFlows();

  private final Map<String, List<String>> byVip = new HashMap<>();
  private final Map<HostPort, List<MeshPlan.Backend>> byPort = new HashMap<>();
  private final List<Ipv6Pool> ipv6 = new ArrayList<>();

  private UdpFlows() {}

  public UdpFlows(MeshPlan plan) {
    ipv6.addAll(plan.ipv6Pools());
    plan.virtualIps().forEach(one -> byVip.put(one.ip(), one.targets()));
    plan.published().stream()
        .filter(one -> one.port().protocol() == PortProtocol.UDP)
        .forEach(one -> byPort.put(one.port(), one.backends()));
  }

  /** Returns the address families in use, as {@code conntrack} names them. */
  public List<String> families() {
    return ipv6.isEmpty() ? List.of("ipv4") : List.of("ipv4", "ipv6");
  }

  /** Whether the change from {@code before} can have left a flow behind. */
  public boolean mayHaveStale(UdpFlows before) {
    return !byPort.equals(before.byPort)
        || before.byVip.entrySet().stream()
            .anyMatch(
                old -> hasLostTask(old.getValue(), byVip.getOrDefault(old.getKey(), List.of())));
  }

  /** Whether a task was removed. Only tasks that changed position need a search. */
  private static boolean hasLostTask(List<String> old, List<String> now) {
    if (Objects.equals(old, now)) {
      return false;
    }
    Set<String> moved = new HashSet<>();
    for (int i = 0; i < old.size(); i++) {
      if (i >= now.size() || !old.get(i).equals(now.get(i))) {
        moved.add(old.get(i));
      }
    }
    for (int i = 0; i < now.size() && !moved.isEmpty(); i++) {
      if (i >= old.size() || !old.get(i).equals(now.get(i))) {
        moved.remove(now.get(i));
      }
    }
    return !moved.isEmpty();
  }

  /**
   * Whether the flow leads to a destination that a new flow would not get.
   *
   * @param isLocal matches the host's addresses; flows to the same port on other hosts are kept
   */
  public boolean isStale(Flow tracked, UdpFlows before, Predicate<String> isLocal) {
    Flow flow = tracked.inIpv4(ipv6);
    if (byVip.containsKey(flow.original()) || before.byVip.containsKey(flow.original())) {
      return !byVip.getOrDefault(flow.original(), List.of()).contains(flow.translated());
    }
    List<HostPort> ports = HostPort.of(PortProtocol.UDP, flow);
    return ports.stream()
            .anyMatch(port -> byPort.containsKey(port) || before.byPort.containsKey(port))
        && isLocal.test(flow.original())
        && ports.stream()
            .flatMap(port -> byPort.getOrDefault(port, List.of()).stream())
            .noneMatch(task -> task.ip().equals(flow.translated()));
  }
}
