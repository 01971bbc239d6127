package dev.waggle.cli.volume;

import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.DataCommands;
import java.util.ArrayList;
import java.util.List;

/** Formats the plan and the result of {@code waggle volume move}. */
final class MoveText {
  private MoveText() {}

  static List<String> plan(String name, VolumeMovePlan plan) {
    if (plan.items().isEmpty()) {
      return List.of(name + " is already on " + plan.to() + ".");
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "Move %s from %s to %s:".formatted(Words.bytes(plan.bytes()), plan.from(), plan.to()));
    for (String item : plan.items()) {
      lines.add(
          "  "
              + item
              + (plan.setAside().contains(item)
                  ? " (" + plan.to() + " has another copy, which is set aside)"
                  : ""));
    }
    if (!plan.services().isEmpty()) {
      lines.add("Stopped during the move: " + String.join(", ", plan.services()));
    }
    lines.addAll(plan.notes());
    return lines;
  }

  static List<String> result(String name, VolumeMovePlan moved) {
    if (moved.items().isEmpty()) {
      return plan(name, moved);
    }
    List<String> copied =
        moved.items().stream().filter(item -> !moved.missing().contains(item)).toList();
    List<String> lines = new ArrayList<>();
    lines.add(
        (copied.isEmpty()
                ? "Pinned to "
                : "Copied " + Words.bytes(moved.bytes()) + ", compared, and pinned to ")
            + moved.to()
            + ".");
    moved
        .missing()
        .forEach(item ->
            lines.add("Not copied, because " + moved.from() + " does not have it: " + item));
    for (String aside : moved.setAside()) {
      lines.add("Set aside on %s: %s. If you do not need it:".formatted(moved.to(), aside));
      lines.add("  " + DataCommands.remove(aside, moved.to()));
    }
    if (!copied.isEmpty()) {
      lines.add("The old copy stays on " + moved.from() + ". Once all works, remove it:");
      // A directory takes along what lies within it.
      copied.stream()
          .filter(item -> copied.stream().noneMatch(outer -> item.startsWith(outer + "/")))
          .forEach(item -> lines.add("  " + DataCommands.removeOld(item, moved.from())));
    }
    if (!moved.services().isEmpty()) {
      lines.add("Starting " + String.join(", ", moved.services()));
    }
    return lines;
  }
}
