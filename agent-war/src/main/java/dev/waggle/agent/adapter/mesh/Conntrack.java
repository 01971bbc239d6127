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
   * @param unknown whether flows may have begun under other rules than those of the last call
   */
  void keep(UdpFlows now, boolean unknown, HostAddresses host) {
    if (unknown || now.mayStrand(before)) {
      for (String family : now.families()) {
        forget("-p udp -f " + family, flow -> now.isStranded(flow, before, host::isLocal));
      }
    }
    before = now;
  }

  /** To be called after {@link #keep}. */
  void forget(TcpFlows flows, HostAddresses host) {
    if (flows.mayBeStranded()) {
      for (String family : before.families()) {
        forget("-p tcp --dst-nat -f " + family, flow -> flows.isStranded(flow, host::isLocal));
      }
    }
  }

  private static void forget(String filter, Predicate<Flow> isStranded) {
    Programs.run("conntrack -L " + filter)
        .orThrow()
        .lines()
        .filter(line -> !ENDED.matcher(line).find())
        .flatMap(line -> FLOW.matcher(line).results())
        .map(found -> new Flow(found.group(1), Integer.parseInt(found.group(2)), found.group(3)))
        .distinct()
        .filter(isStranded)
        .forEach(
            flow ->
                Programs.run(
                    "conntrack -D %s --orig-dst %s --orig-port-dst %s --reply-src %s"
                        .formatted(filter, flow.original(), flow.port(), flow.translated())));
  }
}
