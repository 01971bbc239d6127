package dev.waggle.it.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Compares two resource measurements to find leaks. */
record Drift(Measurement before, Measurement after) {
  List<String> violations() {
    List<String> found = new ArrayList<>();
    for (String machine : machines()) {
      for (Figure figure : Figure.values()) {
        long tolerance =
            figure.tolerance(
                growsAsLeader(machine, figure),
                machine.equals(after.cache()) && !machine.equals(before.cache()));
        if (after.of(machine, figure) - before.of(machine, figure) > tolerance) {
          found.add(
              "%s of %s: %s, more than +%d"
                  .formatted(figure.label(), machine, change(machine, figure), tolerance));
        }
      }
    }
    return found;
  }

  private boolean growsAsLeader(String machine, Figure figure) {
    // Also if it led before: a short first term loads only some of a leader's classes.
    boolean wasElected = after.electionsOf(machine) > before.electionsOf(machine);
    boolean isNewLeader =
        after.leaders().contains(machine) && !before.leaders().equals(Set.of(machine));
    return isNewLeader || (wasElected && figure.outlastsTerm());
  }

  List<String> table() {
    List<String> lines = new ArrayList<>(List.of(row("", machines())));
    for (Figure figure : Figure.values()) {
      lines.add(row(figure.label(), machines().stream().map(it -> change(it, figure)).toList()));
    }
    lines.add("Before: " + before.roles() + ". After: " + after.roles() + ".");
    return lines;
  }

  private List<String> machines() {
    return before.machines().keySet().stream().sorted().toList();
  }

  private static String row(String label, List<String> cells) {
    StringBuilder row = new StringBuilder("%-22s".formatted(label));
    cells.forEach(cell -> row.append(" %17s".formatted(cell)));
    return row.toString();
  }

  private String change(String machine, Figure figure) {
    return before.of(machine, figure) + " -> " + after.of(machine, figure);
  }
}
