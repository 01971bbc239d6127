package dev.waggle.it.compat.script;

import dev.waggle.it.compat.AllowedDifferences;
import java.util.List;

/** Finds the disallowed differences between two answers, including their line order. */
record Differences(AllowedDifferences allowed) {
  /**
   * Docker's lines as {@code -}, Waggle's as {@code +}; empty if the answers are alike.
   *
   * @param title the script, line and command, which the allowed entries are matched against
   */
  List<String> between(String title, List<String> docker, List<String> waggle) {
    List<String> differences = allowed.between(title, docker, waggle);
    if (!differences.isEmpty() || docker.equals(waggle)) {
      return differences;
    }
    boolean sameLines = docker.stream().sorted().toList().equals(waggle.stream().sorted().toList());
    return sameLines ? List.of("the same lines in another order") : List.of();
  }
}
