package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.Devices;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules of iptables that let the mesh through. They must beat the engine's isolation of bridges
 * and a policy DROP, but never {@code DOCKER-USER}. The engine reorders its jumps, so those in its
 * own chains only return. Those that accept are in {@code FORWARD}, where the engine inserts at the
 * head.
 *
 * <p>{@code nft list ruleset} translates them, and must be able to load that. It keeps only one of
 * conntrack's state and status in a match, and reads a port only after a protocol.
 *
 * @param found the table {@code filter}, as {@code iptables -S} prints it
 */
public record FirewallLines(List<String> found) {
  private static final String OURS = " -m comment --comment waggle -j ";
  private static final String FORWARD = "FORWARD";
  private static final String INPUT = "INPUT";
  private static final String USER = "DOCKER-USER";
  private static final String TO_USER = "-A FORWARD -j " + USER;

  /** Each engine has some of them. It empties them when it starts. */
  private static final List<String> ENGINE =
      List.of("DOCKER-FORWARD", "DOCKER-ISOLATION-STAGE-1", "DOCKER-ISOLATION-STAGE-2");

  // Spelled as iptables prints them.
  private static final String FROM_BRIDGES = "-i " + Devices.BRIDGES + "+";
  private static final String TO_BRIDGES = "-o " + Devices.BRIDGES + "+";
  private static final String TO_HOST = "-d " + Wiring.HOST + "/32 ";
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

  /** A rule that matches every packet; the group is its target. */
  private static final Pattern UNCONDITIONAL =
      Pattern.compile(
          "-A \\S+(?: -m comment --comment (?:\"(?:[^\"\\\\]|\\\\.)*+\"|[^\"\\s]\\S*))*"
              + " -[jg] (\\S+)(?: --reject-with \\S+)?");

  /** Whether an engine's rules are in effect. */
  public boolean hasEngine() {
    return found.stream().anyMatch(FirewallLines::entersEngine);
  }

  public boolean dropsByPolicy() {
    return found.contains("-P FORWARD DROP");
  }

  /** Whether nobody has said what the host may forward. */
  public boolean forwardsAll() {
    return !dropsByPolicy() && foreign(FORWARD).isEmpty();
  }

  /**
   * Commands for {@code iptables-restore --noflush}; none if all is in place.
   *
   * @param projects the bridges of the engine's own networks
   */
  public List<String> keep(List<String> projects) {
    return keep(projects, FOR_HOST);
  }

  /** The same for {@code ip6tables}, where containers need neighbour discovery of their host. */
  public List<String> keepIpv6(List<String> projects) {
    String icmp = FROM_BRIDGES + " -p ipv6-icmp -m icmp6 --icmpv6-type ";
    return keep(projects, List.of(icmp + 135, icmp + 136));
  }

  private List<String> keep(List<String> projects, List<String> input) {
    List<String> commands = new ArrayList<>();
    List<String> engine = engineChains();
    for (String chain : engine) {
      // The engine inserts the rules of each new network at the head.
      commands.addAll(place(chain, 0, lines(chain, CROSSING, "RETURN")));
    }
    commands.addAll(forward(projects));
    // Under Docker no such packet meets INPUT. Still, what the operator inserts later stays ahead.
    List<String> accepted = lines(INPUT, input, "ACCEPT");
    if (!ours(INPUT).equals(accepted)) {
      commands.addAll(place(INPUT, aheadOfOurs(INPUT), accepted));
    }
    found.stream()
        .filter(FirewallLines::isOurs)
        .filter(line -> !List.of(INPUT, FORWARD).contains(chainOf(line)))
        .filter(line -> !engine.contains(chainOf(line)))
        .forEach(line -> commands.add(deletion(line)));
    return commands;
  }

  /** Commands that delete all of ours. */
  public List<String> remove() {
    return found.stream().filter(FirewallLines::isOurs).map(FirewallLines::deletion).toList();
  }

  private List<String> forward(List<String> projects) {
    List<String> commands = new ArrayList<>();
    List<String> wanted = new ArrayList<>(foreign(FORWARD));
    int user = wanted.indexOf(TO_USER);
    if (user > 0 && wanted.subList(0, user).stream().anyMatch(FirewallLines::entersEngine)) {
      // An engine leaves it so after a reload of firewalld, and then accepts host ports first.
      wanted.add(0, wanted.remove(user));
      commands.addAll(List.of(deletion(TO_USER), "-I FORWARD 1 -j " + USER));
    }
    // Of a jump that a script has repeated, the first counts.
    int behindJumps =
        wanted.stream()
            .filter(rule -> entersEngine(rule) || entersUser(rule))
            .mapToInt(rule -> wanted.indexOf(rule) + 1)
            .max()
            .orElse(0);
    int last = beforePolicy(wanted, behindJumps);
    wanted.addAll(last, fromTasks(projects));
    wanted.addAll(hasEngine() ? behindJumps : last, crossing());
    guardPorts(wanted, behindJumps);
    commands.addAll(arrange(FORWARD, wanted));
    return commands;
  }

  /**
   * An engine deletes its jump to {@code DOCKER-USER} before it inserts it again. So published
   * ports take our own jump first, and are accepted at once: a rate limit must not count them
   * twice.
   */
  private void guardPorts(List<String> wanted, int behindJumps) {
    int user = wanted.indexOf(TO_USER);
    if (user >= 0
        && hasEngine()
        && hasUserRules()
        && wanted.subList(user + 1, behindJumps).stream().allMatch(FirewallLines::entersEngine)) {
      String rule = "-A FORWARD " + TO_BRIDGES + TRANSLATED + OURS;
      wanted.addAll(user, List.of(rule + USER, rule + "ACCEPT"));
    }
  }

  private boolean hasUserRules() {
    return foreign(USER).stream().anyMatch(rule -> !rule.endsWith(" -j RETURN"));
  }

  private List<String> crossing() {
    List<String> rules = lines(FORWARD, CROSSING, "ACCEPT");
    // A flush of FORWARD has taken the engine's jump, and left the operator's rules.
    if (found.stream().noneMatch(FirewallLines::entersUser) && hasUserRules()) {
      rules.addAll(0, lines(FORWARD, List.of(TO_BRIDGES, FROM_BRIDGES + " ! " + TO_BRIDGES), USER));
    }
    return rules;
  }

  /** Rules that the operator has saved and loaded know no newer network, nor its isolation. */
  private List<String> fromTasks(List<String> projects) {
    List<String> isolated =
        projects.stream()
            .filter(any -> !engineChains().isEmpty())
            .map(bridge -> FROM_BRIDGES + " -o " + bridge)
            .toList();
    List<String> rules = lines(FORWARD, isolated, "DROP");
    rules.addAll(lines(FORWARD, List.of(FROM_BRIDGES), "ACCEPT"));
    return rules;
  }

  /** How many rules come before one that refuses everything, which stands for the policy. */
  private int beforePolicy(List<String> rules, int from) {
    int count = from;
    while (count < rules.size() && target(rules.get(count)).filter(this::refuses).isEmpty()) {
      count++;
    }
    return count;
  }

  /** Whether it is a refusal or a chain that ends in one. The kernel allows no loop of jumps. */
  private boolean refuses(String target) {
    return List.of("DROP", "REJECT").contains(target)
        || rules(target)
            .flatMap(line -> target(line).stream())
            .takeWhile(next -> !List.of("ACCEPT", "RETURN").contains(next))
            .anyMatch(this::refuses);
  }

  /** Empty if the rule has a condition. */
  private static Optional<String> target(String line) {
    return Optional.of(UNCONDITIONAL.matcher(line))
        .filter(Matcher::matches)
        .map(rule -> rule.group(1));
  }

  /** How many foreign rules stand ahead of any of ours. */
  private int aheadOfOurs(String chain) {
    List<String> ours = ours(chain);
    return ours.isEmpty()
        ? 0
        : rules(chain).toList().lastIndexOf(ours.get(ours.size() - 1)) + 1 - ours.size();
  }

  /** Makes these our only rules of a chain, behind so many foreign ones. */
  private List<String> place(String chain, int behind, List<String> rules) {
    List<String> wanted = new ArrayList<>(foreign(chain));
    wanted.addAll(behind, rules);
    return arrange(chain, wanted);
  }

  /** Puts our rules where they stand in the wanted chain. */
  private List<String> arrange(String chain, List<String> wanted) {
    if (wanted.equals(rules(chain).toList())) {
      return List.of();
    }
    List<String> commands = new ArrayList<>();
    ours(chain).forEach(line -> commands.add(deletion(line)));
    for (int i = 0; i < wanted.size(); i++) {
      String rule = wanted.get(i);
      if (isOurs(rule)) {
        // A number may be out of date when it is used: it is the last resort.
        boolean last = wanted.stream().skip(i).allMatch(FirewallLines::isOurs);
        commands.add(last ? rule : "-I " + chain + " " + (i + 1) + " " + rule.split(" ", 3)[2]);
      }
    }
    return commands;
  }

  private List<String> engineChains() {
    return ENGINE.stream().filter(chain -> found.contains("-N " + chain)).toList();
  }

  private Stream<String> rules(String chain) {
    return found.stream().filter(line -> line.startsWith("-A " + chain + " "));
  }

  private List<String> ours(String chain) {
    return rules(chain).filter(FirewallLines::isOurs).toList();
  }

  private List<String> foreign(String chain) {
    return rules(chain).filter(line -> !isOurs(line)).toList();
  }

  private static boolean isOurs(String line) {
    return line.contains(OURS);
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

  private static String chainOf(String line) {
    return line.split(" ", 3)[1];
  }

  private static String deletion(String line) {
    return "-D" + line.substring("-A".length());
  }
}
