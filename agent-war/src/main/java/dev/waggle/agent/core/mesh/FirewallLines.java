package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.Devices;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rules of iptables that let the mesh through. They must beat the engine's isolation of bridges
 * and a policy DROP, and no rule of the operator: so none is in {@code DOCKER-USER}, and those in
 * {@code FORWARD} come last.
 *
 * @param found the table {@code filter}, as {@code iptables -S} prints it
 */
public record FirewallLines(List<String> found) {
  private static final String OURS = " -m comment --comment waggle -j ACCEPT";
  private static final String FORWARD = "FORWARD";
  private static final String INPUT = "INPUT";

  /** Each engine has some of them, behind {@code DOCKER-USER}. It empties them when it starts. */
  private static final List<String> ENGINE =
      List.of("DOCKER-FORWARD", "DOCKER-ISOLATION-STAGE-1", "DOCKER-ISOLATION-STAGE-2");

  // Spelled as iptables prints them.
  private static final String FROM_BRIDGES = "-i " + Devices.BRIDGES + "+";
  private static final String INTO =
      "-o " + Devices.BRIDGES + "+ -m conntrack --ctstate RELATED,ESTABLISHED,DNAT";

  /** Replies, and connections to the host port of a container on one of the engine's networks. */
  private static final String OUT_OF =
      FROM_BRIDGES + " -m conntrack --ctstate RELATED,ESTABLISHED,DNAT";

  private static final String NAMES =
      "-d " + Wiring.HOST + "/32 -m conntrack --ctstate DNAT --ctorigdstport 53";

  /** What is translated to port 0 is refused by the kernel: a virtual address without a task. */
  private static final String REFUSALS =
      FROM_BRIDGES + " -m conntrack --ctstate DNAT --ctreplsrcport 0";

  private static final String TUNNELLED =
      "-i " + Devices.TUNNELS + "+ -m conntrack --ctstate UNTRACKED";

  /** A rule that matches every packet; the group is its target. */
  private static final Pattern UNCONDITIONAL =
      Pattern.compile(
          "-A \\S+(?: -m comment --comment (?:\"(?:[^\"\\\\]|\\\\.)*+\"|[^\"\\s]\\S*))*"
              + " -[jg] (\\S+)(?: --reject-with \\S+)?");

  /** Whether an engine's rules are in effect. */
  public boolean hasEngine() {
    return ENGINE.stream().anyMatch(chain -> found.contains("-A FORWARD -j " + chain));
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
   * @param withoutEngine whether no engine lets the tasks' own packets pass
   */
  public List<String> keep(boolean withoutEngine) {
    return keep(withoutEngine, NAMES, REFUSALS, TUNNELLED);
  }

  /** The same for {@code ip6tables}, where containers need neighbour discovery of their host. */
  public List<String> keepIpv6(boolean withoutEngine) {
    String icmp = FROM_BRIDGES + " -p ipv6-icmp -m icmp6 --icmpv6-type ";
    return keep(withoutEngine, icmp + 135, icmp + 136);
  }

  private List<String> keep(boolean withoutEngine, String... input) {
    List<String> commands = new ArrayList<>();
    List<String> engine = ENGINE.stream().filter(chain -> found.contains("-N " + chain)).toList();
    for (String chain : engine) {
      // The engine inserts the rules of each new network at the head.
      commands.addAll(place(chain, 0, INTO, OUT_OF));
    }
    commands.addAll(
        place(
            FORWARD, beforePolicy(), INTO, withoutEngine || !hasEngine() ? FROM_BRIDGES : OUT_OF));
    // Under Docker no such packet meets INPUT. Still, what the operator inserts later stays ahead.
    if (!ours(INPUT).equals(lines(INPUT, input))) {
      commands.addAll(place(INPUT, aheadOfOurs(INPUT), input));
    }
    found.stream()
        .filter(line -> line.endsWith(OURS))
        .filter(line -> !List.of(INPUT, FORWARD).contains(chainOf(line)))
        .filter(line -> !engine.contains(chainOf(line)))
        .forEach(line -> commands.add(deletion(line)));
    return commands;
  }

  /** Commands that delete all of ours. */
  public List<String> remove() {
    return found.stream().filter(line -> line.endsWith(OURS)).map(FirewallLines::deletion).toList();
  }

  /**
   * How many foreign rules of {@code FORWARD} come first. One that refuses everything stands for
   * the policy, but only behind the jump to {@code DOCKER-USER}, which ours never pass.
   */
  private int beforePolicy() {
    List<String> rules = foreign(FORWARD);
    int count = 0;
    for (int i = 0; i < rules.size(); i++) {
      if (rules.get(i).endsWith(" -j DOCKER-USER")) {
        count = i + 1;
      }
    }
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
  private List<String> place(String chain, int behind, String... matches) {
    List<String> wanted = new ArrayList<>(foreign(chain));
    wanted.addAll(behind, lines(chain, matches));
    if (wanted.equals(rules(chain).toList())) {
      return List.of();
    }
    List<String> commands = new ArrayList<>();
    ours(chain).forEach(line -> commands.add(deletion(line)));
    // A number may be out of date when it is used: it is the last resort.
    boolean last = behind == foreign(chain).size();
    for (int i = 0; i < matches.length; i++) {
      String where = last ? "-A " + chain : "-I " + chain + " " + (behind + i + 1);
      commands.add(where + " " + matches[i] + OURS);
    }
    return commands;
  }

  private Stream<String> rules(String chain) {
    return found.stream().filter(line -> line.startsWith("-A " + chain + " "));
  }

  private List<String> ours(String chain) {
    return rules(chain).filter(line -> line.endsWith(OURS)).toList();
  }

  private List<String> foreign(String chain) {
    return rules(chain).filter(line -> !line.endsWith(OURS)).toList();
  }

  private static List<String> lines(String chain, String... matches) {
    return Stream.of(matches).map(match -> "-A " + chain + " " + match + OURS).toList();
  }

  private static String chainOf(String line) {
    return line.split(" ", 3)[1];
  }

  private static String deletion(String line) {
    return "-D" + line.substring("-A".length());
  }
}
