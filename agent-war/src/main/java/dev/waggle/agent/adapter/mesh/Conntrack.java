package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.Flow;
import dev.waggle.agent.core.mesh.TcpFlows;
import dev.waggle.agent.core.mesh.UdpFlows;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.os.Programs;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Deletes the conntrack entries of flows whose task is gone. */
final class Conntrack {
  private static final Pattern FLOW =
      Pattern.compile("dst=(\\S+) sport=\\d+ dport=(\\d+) .*?src=(\\S+)");

  /** Closed connections, the majority, are skipped: a new connection replaces their entry. */
  private static final Pattern ENDED = Pattern.compile(" (TIME_WAIT|CLOSE) ");

  private UdpFlows before = UdpFlows.NONE;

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
  void deleteStale(TcpFlows flows, HostAddresses host) {
    if (flows.mayHaveStale()) {
      for (String family : before.families()) {
        deleteStale("-p tcp --dst-nat -f " + family, flow -> flows.isStale(flow, host::isLocal));
        OrphanedSockets.abort(flows, family);
      }
    }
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
        .forEach(
            flow ->
                Programs.run(
                    "conntrack -D %s --orig-dst %s --orig-port-dst %s --reply-src %s"
                        .formatted(filter, flow.original(), flow.port(), flow.translated())));
  }
}
