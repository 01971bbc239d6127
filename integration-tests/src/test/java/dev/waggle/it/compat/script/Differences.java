package dev.waggle.it.compat.script;

import dev.waggle.it.compat.AllowedDifferences;
import java.util.List;

/** What of Waggle's answer is not as Docker's, in spite of what is allowed. The order counts. */
record Differences(AllowedDifferences allowed) {
  /**
   * Docker's lines as {@code -}, Waggle's as {@code +}; empty if the answers are alike.
   *
   * @param title script, line and command, which the entries of the list are for
   */
  List<String> between(String title, List<String> docker, List<String> waggle) {
    if (isAnotherLeader(docker, waggle)) {
      return List.of();
    }
    List<String> differences = allowed.between(title, docker, waggle);
    if (!differences.isEmpty() || docker.equals(waggle)) {
      return differences;
    }
    boolean sameLines = docker.stream().sorted().toList().equals(waggle.stream().sorted().toList());
    return sameLines ? List.of("the same lines in another order") : List.of();
  }

  /**
   * Whether the answers differ only in which of two managers leads. On a starved machine either
   * swarm may hold an election, Waggle sooner, and either manager may win it.
   */
  private static boolean isAnotherLeader(List<String> docker, List<String> waggle) {
    return !docker.equals(waggle)
        && docker.stream().map(Differences::swapLeader).toList().equals(waggle)
        && docker.stream().anyMatch(line -> line.matches(".*(Reachable|false reachable).*"));
  }

  private static String swapLeader(String line) {
    return line.contains("Leader") || line.contains("true reachable")
        ? line.replace("Leader", "Reachable").replace("true reachable", "false reachable")
        : line.replace("Reachable", "Leader").replace("false reachable", "true reachable");
  }
}
