package dev.waggle.agent.core.mesh;

import static dev.waggle.agent.core.mesh.FilterTable.OURS;
import static dev.waggle.agent.core.mesh.FilterTable.chainOf;
import static dev.waggle.agent.core.mesh.FilterTable.deletion;
import static dev.waggle.agent.core.mesh.FilterTable.isOurs;

import dev.waggle.agent.core.network.Devices;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The rules of iptables that let the mesh through. They must override the engine's isolation of
 * bridges and a policy DROP, but never {@code DOCKER-USER}. The engine reorders its jumps, so our
 * rules in its chains only RETURN. Our ACCEPT rules are in {@code FORWARD}, where the engine
 * inserts at the head.
 *
 * <p>{@code nft list ruleset} translates the rules, and its output must load again. nft keeps only
 * one of conntrack's state and status in a match, and reads a port only after a protocol.
 *
 * @param found the table {@code filter}, as {@code iptables -S} prints it
 */
public record FirewallLines(List<String> found) {
  private static final String FORWARD = "FORWARD";
  private static final String INPUT = "INPUT";
  private static final String USER = "DOCKER-USER";
  private static final String TO_USER = "-A FORWARD -j " + USER;

  /** The engine's chains. Each version has some of them, and flushes them when it starts. */
  private static final List<String> ENGINE =
      List.of("DOCKER-FORWARD", "DOCKER-ISOLATION-STAGE-1", "DOCKER-ISOLATION-STAGE-2");

  // Spelled as iptables prints them.
  private static final String FROM_BRIDGES = "-i " + Devices.BRIDGES + "+";
  private static final String TO_BRIDGES = "-o " + Devices.BRIDGES + "+";
  private static final String TO_HOST = "-d " + MeshDevices.HOST + "/32 ";
  private static final String TRANSLATED = " -m conntrack --ctstate DNAT";

  /** What crosses from one bridge to another: load balancers, host ports, and their replies. */
  private static final List<String> CROSSING =
      List.of(
          TO_BRIDGES + " -m conntrack --ctstate RELATED,ESTABLISHED",
          TO_BRIDGES + TRANSLATED,
          FROM_BRIDGES + TRANSLATED);

  /** DNS queries, connects to a virtual address without a task, and VXLAN inside the tunnel. */
  private static final List<String> FOR_HOST =
      List.of(
          TO_HOST + "-p udp" + TRANSLATED + " --ctorigdstport 53",
          TO_HOST + "-p tcp" + TRANSLATED + " --ctorigdstport 53",
          TO_HOST + FROM_BRIDGES + " -p tcp -m tcp --dport 0",
          "-i " + Devices.TUNNELS + "+ -m conntrack --ctstate UNTRACKED");

  /** Whether an engine's rules are in effect. */
  public boolean hasEngine() {
    return found.stream().anyMatch(FirewallLines::entersEngine);
  }

  public boolean dropsByPolicy() {
    return found.contains("-P FORWARD DROP");
  }

  /** Whether FORWARD has neither a DROP policy nor any foreign rule. */
  public boolean forwardsAll() {
    return !dropsByPolicy() && table().foreign(FORWARD).isEmpty();
  }

  /**
   * Commands for {@code iptables-restore --noflush}; none if all is in place.
   *
   * @param engineBridges the bridges of the engine's own networks
   */
  public List<String> commands(List<String> engineBridges) {
    return commands(engineBridges, FOR_HOST);
  }

  /** Returns the commands for {@code ip6tables}. They also allow neighbour discovery. */
  public List<String> ipv6Commands(List<String> engineBridges) {
    String icmp = FROM_BRIDGES + " -p ipv6-icmp -m icmp6 --icmpv6-type ";
    return commands(engineBridges, List.of(icmp + 135, icmp + 136));
  }

  private List<String> commands(List<String> engineBridges, List<String> input) {
    List<String> commands = new ArrayList<>();
    List<String> engine = engineChains();
    for (String chain : engine) {
      // Move ours back to the head, where the engine inserts the rules of each new network.
      commands.addAll(table().place(chain, 0, lines(chain, CROSSING, "RETURN")));
    }
    commands.addAll(forwardCommands(engineBridges));
    // In Docker these packets bypass INPUT. Still, rules that the operator inserts stay ahead.
    List<String> accepted = lines(INPUT, input, "ACCEPT");
    if (!table().ours(INPUT).equals(accepted)) {
      commands.addAll(table().place(INPUT, table().aheadOfOurs(INPUT), accepted));
    }
    found.stream()
        .filter(FilterTable::isOurs)
        .filter(line -> !List.of(INPUT, FORWARD).contains(chainOf(line)))
        .filter(line -> !engine.contains(chainOf(line)))
        .forEach(line -> commands.add(deletion(line)));
    return commands;
  }

  /** Commands that delete all of ours. */
  public List<String> remove() {
    return found.stream().filter(FilterTable::isOurs).map(FilterTable::deletion).toList();
  }

  private List<String> forwardCommands(List<String> engineBridges) {
    List<String> commands = new ArrayList<>();
    List<String> wanted = new ArrayList<>(table().foreign(FORWARD));
    int user = wanted.indexOf(TO_USER);
    if (user > 0 && wanted.subList(0, user).stream().anyMatch(FirewallLines::entersEngine)) {
      // A firewalld reload leaves DOCKER-USER behind the engine's chains, so host ports skip it.
      wanted.add(0, wanted.remove(user));
      commands.addAll(List.of(deletion(TO_USER), "-I FORWARD 1 -j " + USER));
    }
    // If a script has duplicated a jump, the first one counts.
    int afterJumps =
        wanted.stream()
            .filter(rule -> entersEngine(rule) || entersUser(rule))
            .mapToInt(rule -> wanted.indexOf(rule) + 1)
            .max()
            .orElse(0);
    int last = table().firstDropIndex(wanted, afterJumps);
    wanted.addAll(last, fromTasks(engineBridges));
    wanted.addAll(hasEngine() ? afterJumps : last, crossingRules());
    guardPorts(wanted, afterJumps);
    commands.addAll(table().arrange(FORWARD, wanted));
    return commands;
  }

  /**
   * Adds our own jump to {@code DOCKER-USER} for published ports, because the engine briefly
   * deletes its jump at times. An ACCEPT follows, so that a rate limit counts no packet twice.
   */
  private void guardPorts(List<String> wanted, int afterJumps) {
    int user = wanted.indexOf(TO_USER);
    if (user >= 0
        && hasEngine()
        && hasUserRules()
        && wanted.subList(user + 1, afterJumps).stream().allMatch(FirewallLines::entersEngine)) {
      String rule = "-A FORWARD " + TO_BRIDGES + TRANSLATED + OURS;
      wanted.addAll(user, List.of(rule + USER, rule + "ACCEPT"));
    }
  }

  private boolean hasUserRules() {
    return table().foreign(USER).stream().anyMatch(rule -> !rule.endsWith(" -j RETURN"));
  }

  private List<String> crossingRules() {
    List<String> rules = lines(FORWARD, CROSSING, "ACCEPT");
    // If a flush of FORWARD removed the jump to the operator's DOCKER-USER rules, add our own.
    if (found.stream().noneMatch(FirewallLines::entersUser) && hasUserRules()) {
      rules.addAll(0, lines(FORWARD, List.of(TO_BRIDGES, FROM_BRIDGES + " ! " + TO_BRIDGES), USER));
    }
    return rules;
  }

  /** Also blocks the engine's bridges, because a restored ruleset may not isolate newer ones. */
  private List<String> fromTasks(List<String> engineBridges) {
    List<String> isolated =
        engineChains().isEmpty()
            ? List.of()
            : engineBridges.stream().map(bridge -> FROM_BRIDGES + " -o " + bridge).toList();
    List<String> rules = lines(FORWARD, isolated, "DROP");
    rules.addAll(lines(FORWARD, List.of(FROM_BRIDGES), "ACCEPT"));
    return rules;
  }

  private FilterTable table() {
    return new FilterTable(found);
  }

  private List<String> engineChains() {
    return ENGINE.stream().filter(chain -> found.contains("-N " + chain)).toList();
  }

  private static boolean entersUser(String line) {
    return line.endsWith(" -j " + USER) && !isOurs(line);
  }

  private static boolean entersEngine(String line) {
    return ENGINE.stream().anyMatch(chain -> line.equals("-A FORWARD -j " + chain));
  }

  private static List<String> lines(String chain, List<String> matches, String target) {
    return matches.stream()
        .map(match -> "-A " + chain + " " + match + OURS + target)
        .collect(Collectors.toCollection(ArrayList::new));
  }
}
