package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.Flow;
import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.TcpFlows;
import dev.waggle.agent.core.mesh.UdpFlows;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.os.Programs;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Deletes the conntrack entries of flows whose task is gone. */
final class Conntrack {
  private static final Pattern FLOW =
      Pattern.compile("dst=(\\S+) sport=\\d+ dport=(\\d+) .*?src=(\\S+)");

  /** Closed connections, the majority, are skipped: a new connection replaces their entry. */
  private static final Pattern ENDED = Pattern.compile(" (TIME_WAIT|CLOSE) ");

  private UdpFlows before = UdpFlows.NONE;

  /** Outlasts a failed pass, so that the next one still finds the tasks that have ended since. */
  private Optional<MeshPlan> swept = Optional.empty();

  /**
   * To be called after the rules have changed.
   *
   * @param rulesRewritten whether flows may have begun under other rules than those of the last
   *     call
   */
  void deleteStaleUdp(UdpFlows now, boolean rulesRewritten, HostAddresses host) {
    if (rulesRewritten || now.mayHaveStale(before)) {
      for (String family : now.families()) {
        deleteStale("-p udp -f " + family, flow -> now.isStale(flow, before, host::isLocal));
      }
    }
    before = now;
  }

  /** To be called after {@link #deleteStaleUdp}. */
  void deleteStaleTcp(MeshPlan plan, HostAddresses host) {
    TcpFlows flows = new TcpFlows(swept.orElse(plan), plan);
    if (flows.mayHaveStale()) {
      for (String family : before.families()) {
        OrphanedSockets.abort(flows, family, host); // first, because it finds them by their entries
        deleteStale("-p tcp --dst-nat -f " + family, flow -> flows.isStale(flow, host::isLocal));
      }
    }
    swept = Optional.of(plan);
  }

  /** To be called after the rules were removed. */
  void remove(HostAddresses host) {
    swept = Optional.empty();
    deleteStaleUdp(UdpFlows.NONE, false, host);
  }

  private static void deleteStale(String filter, Predicate<Flow> isStale) {
    Programs.run("conntrack -L " + filter)
        .orThrow()
        .lines()
        .filter(line -> !ENDED.matcher(line).find())
        .flatMap(line -> FLOW.matcher(line).results())
        .map(found -> new Flow(found.group(1), Integer.parseInt(found.group(2)), found.group(3)))
        .distinct()
        .filter(isStale)
        .forEach(flow ->
            Programs.run(
                "conntrack -D %s --orig-dst %s --orig-port-dst %s --reply-src %s"
                    .formatted(filter, flow.original(), flow.port(), flow.translated())));
  }
}
