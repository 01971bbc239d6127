package dev.waggle.manager.core.reading.history.timeline;

import dev.waggle.manager.core.reading.history.ChangedPart;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.HistoryRows;
import dev.waggle.manager.core.reading.history.PolicyRow;
import dev.waggle.manager.core.reading.history.TaskRow;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.policy.Label;
import dev.waggle.model.task.ExitMessages;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats a history row as one sentence, without its time, which is shown separately. */
record Sentences(NodeNameIndex names) {
  private static final int SHORT_DIGEST = "@sha256:".length() + 12;

  String of(HistoryRow row) {
    String name = row.facts().name().filter(text -> !text.isEmpty()).orElse(row.id());
    return switch (row.type()) {
      case HistoryRow.GAP_TYPE -> "The history has a gap" + reasonSuffix(row.facts().message());
      case "task" ->
          PolicySentences.task(new PolicyRow(row), names)
              .orElseGet(() -> new SlotChange(new TaskRow(row)).line(names));
      case "service" -> service(row, name);
      case "node" ->
          PolicySentences.node(new PolicyRow(row), names.of(row.id()))
              .orElseGet(() -> node(row, names.of(row.id())));
      case "session" -> session(row, name);
      case "stack" ->
          action(
                  row,
                  row.facts().state().equals(Optional.of("rollback")) ? "rolled back" : "deployed",
                  "stack " + name)
              + reasonSuffix(row.facts().message());
      case "swarm" -> swarm(row);
      default ->
          action(row, verb(row), row.type() + " " + name) + reasonSuffix(row.facts().message());
    };
  }

  static boolean isTrouble(HistoryRow row) {
    String state = row.facts().state().orElse("");
    boolean isAutomatic = !row.isByClient() && !row.isRemoval();
    return switch (row.type()) {
      case "node" ->
          isAutomatic
              && state.equals("down")
              && (row.facts().changed().isEmpty() || new PolicyRow(row).isByPolicy());
      case "service" ->
          isAutomatic
              && (state.endsWith("paused")
                  || state.equals("rollback_started")
                  || new PolicyRow(row).isSetback());
      default -> false;
    };
  }

  private String swarm(HistoryRow row) {
    String changed = row.facts().changed().orElse("");
    if (changed.equals(HistoryRows.BACKED_UP)) {
      return action(row, "backed up", "the swarm");
    }
    return changed.startsWith(HistoryRows.RESTORED)
        ? action(row, "restored", "the swarm")
            + " from the backup of "
            + changed.substring(HistoryRows.RESTORED.length())
        : action(row, verb(row), "the swarm") + parts(row);
  }

  private String service(HistoryRow row, String name) {
    if (row.isCreation() || row.isRemoval()) {
      return action(row, verb(row), "service " + name);
    }
    List<ChangedPart> parts = ChangedPart.of(row);
    String state = row.facts().state().orElse("");
    PolicyRow policy = new PolicyRow(row);
    Optional<String> ofPolicy = PolicySentences.service(policy, name);
    if ((parts.isEmpty() || policy.isBy(Label.AUTOSCALE)) && ofPolicy.isPresent()) {
      return ExitMessages.plain(ofPolicy.get());
    }
    if (parts.isEmpty() && !state.isEmpty()) {
      return progress(row, name, state);
    }
    if (policy.isBy(Label.DEPENDS_ON) && state.startsWith("rollback")) {
      return "Service " + name + " was rolled back because a dependency failed";
    }
    if (state.equals("rollback_started")) {
      return action(row, "rolled back", name, "service " + name)
          + (row.isByClient() ? parts(row) : cause(row));
    }
    if (parts.size() == 1 && parts.getFirst().name().equals(ChangedPart.REPLICAS)) {
      return action(row, "scaled", name, "service " + name) + " " + values(parts.getFirst());
    }
    return parts.size() == 1 && parts.getFirst().name().equals("force update")
        ? action(
            row, policy.beginsRun() ? "started a run of" : "restarted", name, "service " + name)
        : action(row, "updated", name, "service " + name) + parts(row);
  }

  private static String progress(HistoryRow row, String name, String state) {
    String what = (state.startsWith("rollback") ? "The rollback of " : "The update of ") + name;
    if (state.endsWith("paused")) {
      return what + " paused" + cause(row);
    }
    return what + (state.endsWith("completed") ? " completed" : " began");
  }

  /** Docker's message is "update paused due to failure or early termination of task ID". */
  private static String cause(HistoryRow row) {
    Optional<String> message = row.facts().message();
    return reasonSuffix(message.map(text -> text.replaceFirst("^.*? due to ", "")));
  }

  private String node(HistoryRow row, String name) {
    if (row.isCreation()) {
      return name + " joined the swarm";
    }
    if (row.isRemoval()) {
      return action(row, "removed", "node " + name);
    }
    List<ChangedPart> parts = ChangedPart.of(row);
    if (parts.isEmpty()) {
      String state = row.facts().state().orElse("unknown");
      return name
          + " is "
          + Texts.capitalize(state)
          + reasonSuffix(
              row.facts().message().map(text -> text.replace("heartbeat failure: ", "")));
    }
    String verb =
        switch (parts.size() == 1 ? parts.getFirst().to().orElse("") : "") {
          case "drain" -> "drained";
          case "pause" -> "paused";
          case "active" -> "activated";
          case "manager" -> "promoted";
          case "worker" -> "demoted";
          default -> "";
        };
    return verb.isEmpty()
        ? action(row, "updated", "node " + name) + parts(row)
        : action(row, verb, name, "node " + name);
  }

  /** Formats a console session's row, whose message is "ROLE until TIME". */
  private String session(HistoryRow row, String name) {
    boolean opened = row.facts().state().equals(Optional.of("opened"));
    if (row.isRemoval()) {
      return action(
          row, "closed", (opened ? "the console session of " : "the console link for ") + name);
    }
    String role = row.facts().message().orElse("").replaceFirst(" until .*", "");
    return opened
        ? name + " signed in to the console as " + role
        : action(row, "created", "a console link for " + name) + " as " + role;
  }

  private static String verb(HistoryRow row) {
    if (row.isCreation()) {
      return "created";
    }
    if (row.isRemoval()) {
      return "removed";
    }
    return ChangedPart.isReplacement(row) ? "replaced" : "updated";
  }

  private String action(HistoryRow row, String verb, String object) {
    return action(row, verb, object, object);
  }

  /** Returns "anna removed X", or "X was removed" if no client requested the change. */
  private String action(HistoryRow row, String verb, String object, String asSubject) {
    return names
        .clientName(row)
        .map(who -> who + " " + verb + " " + object)
        .orElseGet(() -> Texts.capitalize(asSubject) + " was " + verb);
  }

  private static String parts(HistoryRow row) {
    String parts =
        ChangedPart.of(row).stream()
            .map(part -> part.from().isEmpty() ? part.name() : part.name() + " " + values(part))
            .collect(Collectors.joining(", "));
    return reasonSuffix(Optional.of(parts));
  }

  /** An image's digest is shown only where nothing else differs. */
  private static String values(ChangedPart part) {
    String from = part.from().orElse("");
    String to = part.to().orElse("");
    int digest = trimDigest(from, 0).equals(trimDigest(to, 0)) ? SHORT_DIGEST : 0;
    return trimDigest(from, digest) + " → " + trimDigest(to, digest);
  }

  private static String trimDigest(String image, int ofDigest) {
    int at = image.indexOf('@');
    return at <= 0 ? image : image.substring(0, Math.min(image.length(), at + ofDigest));
  }

  static String reasonSuffix(Optional<String> why) {
    return why.filter(text -> !text.isEmpty())
        .map(text -> ": " + ExitMessages.plain(text))
        .orElse("");
  }
}
