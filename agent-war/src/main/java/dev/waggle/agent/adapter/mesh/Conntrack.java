package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.UdpFlows;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.os.Programs;
import java.util.regex.Pattern;

/** Makes the kernel forget the flows of UDP whose task has left. */
final class Conntrack {
  private static final Pattern FLOW =
      Pattern.compile("dst=(\\S+) sport=\\d+ dport=(\\d+) .*?src=(\\S+)");

  private UdpFlows before = UdpFlows.NONE;

  /**
   * To be called after the rules have changed.
   *
   * @param unknown whether flows may have begun under other rules than those of the last call
   */
  void keep(UdpFlows now, boolean unknown, HostAddresses host) {
    if (unknown || now.mayStrand(before)) {
      now.families().stream()
          .map(family -> Programs.run("conntrack -L -p udp -f " + family).orThrow())
          .flatMap(listed -> FLOW.matcher(listed).results())
          .map(
              line ->
                  new UdpFlows.Flow(line.group(1), Integer.parseInt(line.group(2)), line.group(3)))
          .distinct()
          .filter(flow -> now.isStranded(flow, before, host::isLocal))
          .forEach(
              flow ->
                  Programs.run(
                      "conntrack -D -p udp --orig-dst %s --orig-port-dst %s --reply-src %s"
                          .formatted(flow.asked(), flow.port(), flow.answering())));
    }
    before = now;
  }
}
