package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.Devices;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lets the mesh through the rules of the engine and of a firewall such as ufw. What one table
 * drops, no other one can accept, so these lines must stand in theirs.
 */
final class Iptables {
  private static final String ENGINE = "DOCKER-USER";
  private static final String OURS = " -m comment --comment waggle -j ACCEPT";
  private static final String BRIDGES = Devices.BRIDGES + "+";

  private boolean engineHadRules;

  /**
   * @param withoutEngine whether no engine lets the tasks' own packets pass
   * @return what the operator has to do
   */
  Optional<String> keep(boolean withoutEngine) {
    List<String> found = list();
    boolean engineHasRules = found.contains("-N " + ENGINE);
    engineHadRules |= engineHasRules;
    List<String> wanted = new ArrayList<>();
    if (!found.isEmpty()) {
      String forward = engineHasRules ? ENGINE : "FORWARD";
      // As iptables prints them.
      wanted.add(forward + " -o " + BRIDGES + " -m conntrack --ctstate RELATED,ESTABLISHED,DNAT");
      wanted.add(
          forward
              + " -i "
              + BRIDGES
              + (withoutEngine || !engineHasRules
                  ? ""
                  : " -m conntrack --ctstate RELATED,ESTABLISHED"));
      wanted.add("INPUT -i " + BRIDGES + " -m conntrack --ctstate DNAT");
      wanted.add("INPUT -i " + Devices.TUNNELS + "+ -m conntrack --ctstate UNTRACKED");
    }
    change(found, wanted);
    return engineHadRules && !engineHasRules && !withoutEngine
        ? Optional.of(
            "the engine's own firewall rules are gone, so it can make no network and publish no host port: systemctl restart docker")
        : Optional.empty();
  }

  void remove() {
    change(list(), List.of());
  }

  private static void change(List<String> found, List<String> wanted) {
    List<String> ours =
        found.stream()
            .filter(line -> line.endsWith(OURS))
            .map(line -> line.substring("-A ".length(), line.length() - OURS.length()))
            .toList();
    wanted.stream()
        .filter(rule -> !ours.contains(rule))
        .forEach(rule -> Programs.run("iptables -w 5 -I " + rule + OURS).orThrow());
    ours.stream()
        .filter(rule -> !wanted.contains(rule))
        .forEach(rule -> Programs.run("iptables -w 5 -D " + rule + OURS).orThrow());
  }

  private static List<String> list() {
    return Programs.find("iptables").isEmpty()
        ? List.of()
        : Programs.run("iptables -w 5 -S").orThrow().lines().toList();
  }
}
