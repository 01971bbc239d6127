package dev.waggle.cli.volume;

import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.model.meta.Words;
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
    List<String> lines =
        new ArrayList<>(
            List.of(
                "Copied "
                    + Words.bytes(moved.bytes())
                    + ", compared, and pinned to "
                    + moved.to()
                    + "."));
    moved.setAside().forEach(aside -> lines.add("Set aside on " + moved.to() + ": " + aside));
    lines.add("The old copy stays on " + moved.from() + ". Once all works, remove it there:");
    moved.items().forEach(item -> lines.add("  " + removal(item)));
    if (!moved.services().isEmpty()) {
      lines.add("Starting " + String.join(", ", moved.services()));
    }
    return lines;
  }

  /** The containers of ended tasks keep their volumes in use. */
  private static String removal(String item) {
    return item.startsWith("/")
        ? "rm -r '" + item.replace("'", "'\\''") + "'"
        : "docker ps -aqf volume=%1$s | xargs -r docker rm; docker volume rm %1$s".formatted(item);
  }
}
