package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.Flow;
import dev.waggle.agent.core.mesh.TcpFlows;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.os.Programs;
import dev.waggle.node.host.LinkedNamespaces;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;

/**
 * Aborts the sockets of this machine's containers that lead to an ended task, at its own address or
 * through a load balancer. If its machine died, nothing would reset them soon: many clients send no
 * keepalive probes, and none does while it has unacknowledged data.
 */
final class OrphanedSockets {
  private static final Pattern ENTRY =
      Pattern.compile(
          "(?m)^.*?src=(?<from>\\S+) dst=(?<to>\\S+) sport=(?<fromPort>\\d+) dport=(?<toPort>\\d+)"
              + " .*?src=(?<task>\\S+)");

  /** The kernel takes a filter of at most 64 KiB. */
  private static final int PAIRS_PER_FILTER = 200;

  /** Both lsns and nsenter fail if a process ends at the wrong moment. */
  private static final int MAX_TRIES = 5;

  private OrphanedSockets() {}

  /**
   * A task that stops closes its connections, so conntrack seldom has one, and no container is
   * entered. A lasting failure is ignored: a kernel that cannot abort a socket leaves it to
   * keepalive.
   */
  static void abort(TcpFlows flows, String family, HostAddresses host) {
    List<String> pairs = orphanedPairs(flows, family, host);
    for (List<String> batch :
        pairs.stream().gather(Gatherers.windowFixed(PAIRS_PER_FILTER)).toList()) {
      String abort = Programs.path("ss") + " -KtnH state established " + String.join(" or ", batch);
      int tries = 1;
      while (!runInContainers(abort) && tries < MAX_TRIES) {
        tries++;
      }
    }
  }

  private static boolean runInContainers(String command) {
    Programs.ExitResult listed = Programs.run(LinkedNamespaces.COMMAND, "");
    boolean succeeded = listed.succeeded();
    for (String pid : LinkedNamespaces.pids(listed.out()).values()) {
      succeeded &= Programs.run("nsenter -n -t " + pid + " " + command).succeeded();
    }
    return succeeded;
  }

  private static List<String> orphanedPairs(TcpFlows flows, String family, HostAddresses host) {
    Set<String> pairs = new TreeSet<>();
    Matcher entry =
        ENTRY.matcher(
            Programs.run("conntrack -L -p tcp --state ESTABLISHED -f " + family).orThrow());
    while (entry.find()) {
      String from = entry.group("from");
      String to = entry.group("to");
      int port = Integer.parseInt(entry.group("toPort"));
      if (flows.isOrphaned(from, to)) {
        pairs.add(pair(end(from), end(to)));
      } else if (flows.isOrphaned(to, from)) {
        pairs.add(pair(end(to), end(from)));
      } else if (flows.isMember(from)
          && flows.isStale(new Flow(to, port, entry.group("task")), host::isLocal)) {
        // By port, because the client's other sockets to that address lead to other tasks.
        pairs.add(pair(end(from) + ":" + entry.group("fromPort"), end(to) + ":" + port));
      }
    }
    return List.copyOf(pairs);
  }

  private static String pair(String own, String peer) {
    return "( src " + own + " and dst " + peer + " )";
  }

  private static String end(String ip) {
    return ip.contains(":") ? "[" + ip + "]" : ip;
  }
}
