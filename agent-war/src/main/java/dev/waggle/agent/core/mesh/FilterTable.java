package dev.waggle.agent.core.mesh;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The table {@code filter} as {@code iptables -S} prints it, and the commands that move our rules
 * in it.
 */
record FilterTable(List<String> found) {
  static final String OURS = " -m comment --comment waggle -j ";

  /** A rule that matches every packet; the group is its target. */
  private static final Pattern UNCONDITIONAL =
      Pattern.compile(
          "-A \\S+(?: -m comment --comment (?:\"(?:[^\"\\\\]|\\\\.)*+\"|[^\"\\s]\\S*))*"
              + " -[jg] (\\S+)(?: --reject-with \\S+)?");

  private Stream<String> rules(String chain) {
    return found.stream().filter(line -> line.startsWith("-A " + chain + " "));
  }

  List<String> ours(String chain) {
    return rules(chain).filter(FilterTable::isOurs).toList();
  }

  List<String> foreign(String chain) {
    return rules(chain).filter(line -> !isOurs(line)).toList();
  }

  /** How many foreign rules stand ahead of any of ours. */
  int aheadOfOurs(String chain) {
    List<String> ours = ours(chain);
    return ours.isEmpty() ? 0 : rules(chain).toList().lastIndexOf(ours.getLast()) + 1 - ours.size();
  }

  /** Returns the index of the first unconditional drop or reject, which acts as the policy. */
  int firstDropIndex(List<String> rules, int from) {
    int count = from;
    while (count < rules.size() && target(rules.get(count)).filter(this::refuses).isEmpty()) {
      count++;
    }
    return count;
  }

  /** Whether the target is DROP, REJECT or a chain that ends in one. Jumps cannot form a loop. */
  private boolean refuses(String target) {
    return List.of("DROP", "REJECT").contains(target)
        || rules(target)
            .flatMap(line -> target(line).stream())
            .takeWhile(next -> !List.of("ACCEPT", "RETURN").contains(next))
            .anyMatch(this::refuses);
  }

  /** Returns the target of an unconditional rule; empty if the rule has a condition. */
  private static Optional<String> target(String line) {
    Matcher rule = UNCONDITIONAL.matcher(line);
    return rule.matches() ? Optional.of(rule.group(1)) : Optional.empty();
  }

  /** Returns commands that make these our only rules, after {@code position} foreign ones. */
  List<String> place(String chain, int position, List<String> rules) {
    List<String> wanted = new ArrayList<>(foreign(chain));
    wanted.addAll(position, rules);
    return arrange(chain, wanted);
  }

  /** Returns commands that move our rules to their positions in {@code wanted}. */
  List<String> arrange(String chain, List<String> wanted) {
    if (wanted.equals(rules(chain).toList())) {
      return List.of();
    }
    List<String> commands = new ArrayList<>();
    ours(chain).forEach(line -> commands.add(deletion(line)));
    for (int i = 0; i < wanted.size(); i++) {
      String rule = wanted.get(i);
      if (isOurs(rule)) {
        // Append if possible, because a rule number may be stale by the time it is used.
        boolean last = wanted.stream().skip(i).allMatch(FilterTable::isOurs);
        commands.add(last ? rule : "-I " + chain + " " + (i + 1) + " " + rule.split(" ", 3)[2]);
      }
    }
    return commands;
  }

  static boolean isOurs(String line) {
    return line.contains(OURS);
  }

  static String chainOf(String line) {
    return line.split(" ", 3)[1];
  }

  static String deletion(String line) {
    return "-D" + line.substring("-A".length());
  }
}
