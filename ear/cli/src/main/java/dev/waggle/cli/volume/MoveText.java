package dev.waggle.cli.volume;

import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.LocalData;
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
        .forEach(
            item ->
                lines.add("Not copied, because " + moved.from() + " does not have it: " + item));
    moved.setAside().forEach(aside -> lines.add("Set aside on " + moved.to() + ": " + aside));
    if (!copied.isEmpty()) {
      lines.add("The old copy stays on " + moved.from() + ". Once all works, remove it:");
      copied.forEach(
          item -> lines.add("  " + onSource(moved, removal(item) + " && " + markRemoval(item))));
    }
    if (!moved.services().isEmpty()) {
      lines.add("Starting " + String.join(", ", moved.services()));
    }
    return lines;
  }

  /** A bare command would act on the laptop, or on the node that DOCKER_HOST names. */
  private static String onSource(VolumeMovePlan moved, String command) {
    boolean isUsable = !moved.fromAddr().matches("127\\..*|[0.:]*1?");
    return "ssh "
        + ShellWord.quoted("root@" + (isUsable ? moved.fromAddr() : moved.from()))
        + " "
        + ShellWord.quoted(command);
  }

  /**
   * The containers of ended tasks keep their volumes in use. A path may have gone with its parent.
   */
  private static String removal(String item) {
    return item.startsWith("/")
        ? "rm -rf " + ShellWord.quoted(item)
        : "docker ps -aqf volume=%1$s | xargs -r docker rm; docker volume rm %1$s".formatted(item);
  }

  /**
   * A mark holds its data's location. So a volume that binds a directory keeps its mark, as it
   * keeps its files.
   */
  private static String markRemoval(String item) {
    return "grep -rlsxFZ %s \"$(docker info -f {{.DockerRootDir}})\"/%s | xargs -0r rm"
        .formatted(ShellWord.quoted(item), LocalData.OLD_COPY_MARKS);
  }
}
