package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.TcpFlows;
import dev.waggle.agent.os.Programs;
import dev.waggle.node.host.LinkedNamespaces;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Aborts the sockets of this machine's containers that are connected to the address of an ended
 * task. If its machine died, nothing answers at that address, so nothing would reset them.
 */
final class OrphanedSockets {
  private static final Pattern ENDS = Pattern.compile("(?m)^.*?src=(\\S+) dst=(\\S+)");

  private OrphanedSockets() {}

  /**
   * A task that stops closes its connections, so conntrack seldom has one, and no container is
   * entered. A failure is ignored: the container has ended, or the kernel cannot abort a socket and
   * leaves it to keepalive.
   */
  static void abort(TcpFlows flows, String family) {
    Set<String> own = new TreeSet<>();
    Set<String> peers = new TreeSet<>();
    ENDS.matcher(Programs.run("conntrack -L -p tcp --state ESTABLISHED -f " + family).orThrow())
        .results()
        .forEach(
            ends -> {
              for (int end = 1; end <= 2; end++) {
                if (flows.isOrphaned(ends.group(end), ends.group(3 - end))) {
                  own.add(ends.group(end));
                  peers.add(ends.group(3 - end));
                }
              }
            });
    if (peers.isEmpty()) {
      return;
    }
    String abort =
        "%s -KtnH state established %s and %s"
            .formatted(Programs.path("ss"), anyOf("src", own), anyOf("dst", peers));
    LinkedNamespaces.pids(Programs.run(LinkedNamespaces.COMMAND, "").out())
        .values()
        .forEach(pid -> Programs.run("nsenter -n -t " + pid + " " + abort));
  }

  private static String anyOf(String end, Set<String> addresses) {
    return addresses.stream()
        .map(ip -> end + (ip.contains(":") ? " [" + ip + "]" : " " + ip))
        .collect(Collectors.joining(" or ", "( ", " )"));
  }
}
