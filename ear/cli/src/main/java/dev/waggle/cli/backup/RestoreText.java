package dev.waggle.cli.backup;

import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.image.ImageSummary;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** What {@code waggle restore} prints: the result, and what to do about each node. */
final class RestoreText {
  private RestoreText() {}

  static String of(RestoreReport report, Instant takenAt) {
    List<String> lines = new ArrayList<>();
    lines.add("The swarm is restored as of " + takenAt + ": " + content(report) + ".");
    lines.add("This node is its only manager, at " + report.addr() + ".");
    if (!report.nodes().isEmpty()) {
      lines.add("");
      report.nodes().forEach(node -> lines.add("  " + line(node)));
      lines.add("");
      lines.add(
          "No task starts until each node has rejoined or is Down. docker node ls shows the progress.");
    }
    if (report.nodes().stream().anyMatch(node -> !node.manager() && node.problem().isPresent())) {
      lines.add(
          "On a worker that runs but was not reached, run within five minutes: waggle rejoin "
              + report.addr());
      lines.add(
          "Remove a worker that is lost, so that the swarm does not wait for it: docker node rm ID");
    }
    if (report.nodes().stream().anyMatch(RestoreReport.Found::manager)) {
      lines.add("Never start an old manager with its data again. Remove it: docker node rm ID");
    }
    if (report.autolock()) {
      lines.add(
          "Autolock is on, with the key of the backup's time. Save it now: docker swarm unlock-key");
    }
    return String.join("\n", lines) + "\n" + images(report);
  }

  static String ofRehearsal(RestoreReport report, Instant takenAt) {
    return """
    This is a rehearsal. The backup of %s can be restored: %s, %s.
    It starts no task and calls no node, and no node can join or follow it.
    Look at it with: docker service ls, secret ls, config ls, or waggle console
    End it with: docker swarm leave --force
    """
            .formatted(takenAt, content(report), Words.count(report.nodes().size(), "node"))
        + images(report);
  }

  private static String images(RestoreReport report) {
    if (report.images().isEmpty()) {
      return "";
    }
    return """

    The backup lacks the files of these stored images:
    %s
    Until they are back, their tasks start only on nodes that have pulled them.
    Copy the directory "images" from an old manager's data directory into the restored one's,
    or build again with waggle stack deploy. waggle image ls shows the copies.
    """
        .formatted(
            report.images().stream().map(RestoreText::imageLine).collect(Collectors.joining("\n")));
  }

  private static String imageLine(ImageSummary image) {
    String users =
        image.services().isEmpty()
            ? "earlier revisions of " + Words.names(image.stacks())
            : Words.names(image.services());
    return "  " + Printable.line(image.name() + ": " + users);
  }

  private static String content(RestoreReport report) {
    return String.join(
        ", ",
        Words.count(report.services(), "service"),
        Words.count(report.secrets(), "secret"),
        Words.count(report.configs(), "config"));
  }

  /** Sanitizes the line, because host names in an old backup may hold control characters. */
  private static String line(RestoreReport.Found node) {
    String state =
        node.problem()
            .map(why ->
                node.manager()
                    ? "an old manager, not reached (" + why + ")"
                    : "not reached (" + why + ")")
            .orElse(
                node.manager()
                    ? "rejoins, and has a manager's rights until you demote it"
                    : "rejoins in about a minute");
    return Printable.line(node.id() + "  " + node.hostname() + ": " + state);
  }
}
