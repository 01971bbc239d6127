package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.DirectoryUse;
import dev.waggle.model.stack.DirectoryUse.Code;
import dev.waggle.model.stack.DirectoryUse.Role;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.StackMemory.Replacement;
import dev.waggle.protocol.data.DataReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a relative bind stays one, or its files come from a config or the image.
 *
 * @param source the absolute path that the bind would have
 * @param found absent if the client has no such directory, or reads none, as the console
 */
record DirectoryChoice(
    Stack stack,
    DataScan dataScan,
    String path,
    String source,
    DirectoryUse use,
    Optional<ClientDirectory> found) {
  /**
   * @param text for a note that starts with the path; may be empty. An error refuses the deploy
   */
  record Outcome(Optional<Replacement> replacement, Note.Level level, String text) {}

  Outcome decide() {
    Replacement earlier =
        stack.state().hasStack(stack.name()) ? stack.memory().replaced().get(path) : null;
    boolean hasArchive = found.flatMap(ClientDirectory::archive).isPresent();
    if (earlier == Replacement.CONFIG && use.role() != Role.DATA) {
      if (found.isEmpty()) {
        return new Outcome(
            Optional.of(earlier),
            Note.Level.INFO,
            "did not come with this deploy, so it keeps the files that were sent last");
      }
      return hasArchive
          ? sent()
          : bind(
              Note.Level.ERROR,
              "was sent so far, but now it "
                  + obstacle()
                  + ". For a bind on the nodes, write an absolute path");
    }
    if (earlier == Replacement.IMAGE && use.code() != Code.NONE) {
      return hasArchive && use.role() == Role.READ_ONLY ? sent() : leftOut();
    }
    if (found.isEmpty() || found.get().empty()) {
      return bind(Note.Level.INFO, "");
    }
    boolean isCode = use.code() != Code.NONE && found.get().codeFile().isPresent();
    boolean wasBound = wasBound();
    if (hasArchive
        && use.role() == Role.READ_ONLY
        && !hasOtherWriter()
        && (!wasBound || (isClientsOwnCopy() && !isReadOnNodes()))) {
      return warnOfHidden(sent(), "the absolute path");
    }
    // A node also has the project's directory if the engine has only created ./pgdata in it.
    DataCopies copies =
        copies(
            isCode && !hasArchive && !wasBound && writtenBy(_ -> true).noneMatch(source::equals)
                ? source + "/" + found.get().codeFile().orElseThrow()
                : source);
    if (copies.copies() > 0) {
      return onNode(copies, hasArchive);
    }
    boolean maySend = hasArchive && !hasOtherWriter() && !(wasBound && use.role() == Role.SETTINGS);
    if (!copies.silent().isEmpty() && (maySend || isCode)) {
      return bind(
          wasBound ? Note.Level.INFO : Note.Level.ERROR,
          "may be data on a node that cannot tell (%s). Deploy when it can%s"
              .formatted(
                  Words.names(List.copyOf(copies.silent().values())),
                  wasBound
                      ? ""
                      : maySend ? ", or write :ro" + writer() : ", or remove this mount"));
    }
    if (maySend) {
      return sent();
    }
    if (isCode) {
      return warnOfHidden(leftOut(), ":rw");
    }
    return onNoNode(copies, wasBound);
  }

  /** The client has files that tasks would lack. Only data may start without them. */
  private Outcome onNoNode(DataCopies copies, boolean wasBound) {
    boolean isReadOnly = use.role() == Role.READ_ONLY;
    if (dataScan.cannotSee(copies) || (!copies.silent().isEmpty() && (wasBound || use.saysRw()))) {
      return bind(Note.Level.INFO, "");
    }
    String why =
        "it %s. Or copy it to %s on %s"
            .formatted(obstacle(), source, isReadOnly ? "each node" : "the service's node");
    return use.saysRw() || (wasBound && (!isReadOnly || hasOtherWriter()))
        ? bind(Note.Level.WARNING, "is not sent and starts empty: " + why)
        : bind(
            Note.Level.ERROR,
            "is not sent and would start empty: "
                + why
                + (isReadOnly ? "" : ". To start empty, write :rw" + writer())
                + MissingFiles.silentNodes(copies));
  }

  private Outcome sent() {
    return use.role() == Role.SETTINGS
        ? new Outcome(
            Optional.of(Replacement.CONFIG),
            Note.Level.WARNING,
            "looks like settings, so it is sent, and is read-only. Write :ro%s to confirm that, or :rw if it is data"
                .formatted(writer()))
        : new Outcome(
            Optional.of(Replacement.CONFIG),
            Note.Level.INFO,
            "is sent as a config, so that it reaches every node");
  }

  private static Outcome leftOut() {
    return new Outcome(
        Optional.of(Replacement.IMAGE),
        Note.Level.WARNING,
        "is not mounted, because an empty directory would hide the image's code. COPY the code in the Dockerfile, and remove this mount. What tasks write there ends with them: give that a volume, or write :rw if all of it is data");
  }

  /** Names the copies on nodes that a new replacement hides. */
  private Outcome warnOfHidden(Outcome outcome, String remedy) {
    Map<NodeId, String> hidden = new TreeMap<>(copies(source).filled());
    if (!wasBound()) {
      hidden
          .values()
          .removeIf(copy -> copy.equals(found.orElseThrow().identity()) || isClientsOwnCopy());
    }
    return hidden.isEmpty()
        ? outcome
        : new Outcome(
            outcome.replacement(),
            Note.Level.WARNING,
            "%s. Tasks will not see the files in %s on %s, nor changes there. To mount those, write %s"
                .formatted(
                    outcome.text(), source, Locator.names(stack.state(), hidden.keySet()), remedy));
  }

  /** It may hold uploads, so it stays. {@link StaleFiles} compares it with the client's. */
  private Outcome onNode(DataCopies copies, boolean hasArchive) {
    String stays =
        "is not sent: it stays a bind of %s on %s"
            .formatted(source, Locator.names(stack.state(), copies.filled().keySet()));
    if (hasArchive && !isReadOnNodes() && !hasOtherWriter() && isClientsOwnCopy()) {
      stays += ", and a changed file restarts nothing. To send it, write :ro" + writer();
    }
    return bind(Note.Level.INFO, use.role() == Role.DATA && isClientsOwnCopy() ? "" : stays);
  }

  /** What another project writes is data, as certificates are. */
  boolean mustMatch() {
    return use.mustMatch(found.orElse(ClientDirectory.UNREAD))
        && (use.code() != Code.NONE || !hasOtherWriter());
  }

  /** How the client's files can take the place of a node's, as a sentence. */
  String howToDeliver() {
    if (found.flatMap(ClientDirectory::archive).isPresent()) {
      return "To send yours, rename that directory"
          + (use.role() == Role.SETTINGS ? " and write :ro" + writer() : "");
    }
    return use.code() != Code.NONE
        ? "To run the image's code, remove this mount, and mount only what tasks write"
        : "Yours is not sent: it " + obstacle();
  }

  /** Why the directory cannot be sent, and the remedy. */
  private String obstacle() {
    String problem = found.orElseThrow().problem();
    if (!problem.isEmpty()) {
      return problem + ". Change that, or COPY it into an image with build: and remove this mount";
    }
    return use.writers().isEmpty()
        ? "may be data"
        : "is writable, so it may be data. If tasks only read it, write :ro" + writer();
  }

  private String writer() {
    return use.writers().stream()
        .map(at -> " at " + at.file() + ":" + at.line())
        .distinct()
        .collect(Collectors.joining(" and"));
  }

  private static Outcome bind(Note.Level level, String text) {
    return new Outcome(Optional.empty(), level, text);
  }

  private DataCopies copies(String absolute) {
    return dataScan.of(stack.state(), LocalData.path(absolute));
  }

  /** Whether tasks of this stack may have written to it on a node, since it was last replaced. */
  private boolean wasBound() {
    return (!stack.memory().replaced().containsKey(path)
            && stack.memory().directories().entrySet().stream()
                .anyMatch(bound ->
                    ProjectPaths.contains(
                        ProjectPaths.resolve(bound.getValue(), bound.getKey()),
                        ProjectPaths.resolve(bound.getValue(), path))))
        || stack.services().stream()
            .flatMap(service -> Specs.mounts(service.spec()).stream())
            .anyMatch(mount -> mount.source().equals(Optional.of(source)));
  }

  /** Docker's command binds it. Sending it would restart the tasks at each change of command. */
  private boolean isReadOnNodes() {
    return stack.dialect() == Dialect.DOCKER
        && stack.services().stream()
            .flatMap(service -> Specs.mounts(service.spec()).stream())
            .anyMatch(mount -> mount.source().equals(Optional.of(source)) && !mount.isWritable());
  }

  /** Whether the client has read the only copy that the nodes have. Sending it hides nothing. */
  private boolean isClientsOwnCopy() {
    DataCopies copies = copies(source);
    return copies.copies() == 1
        && dataScan.inventory().reports().values().stream()
            .map(report -> DataCopies.lookUp(report, copies.data()))
            .anyMatch(this::isClientsOwn);
  }

  boolean isClientsOwn(DataReport.HostPath copy) {
    return copy.content() == DataReport.Content.FILLED
        && found.map(ClientDirectory::identity).equals(Optional.of(copy.identity()));
  }

  /**
   * A mount of the whole project or more, such as {@code /:/host}, does not count for its parts.
   */
  private boolean hasOtherWriter() {
    int projectLength = source.length() - path.length();
    return writtenBy(project -> !project.equals(stack.name()))
        .filter(other -> other.length() > projectLength && LocalData.overlap(other, source))
        .anyMatch(other -> !use.covered().contains(ProjectPaths.relative(source, other)));
  }

  /** The sources of the writable mounts of these projects' containers. */
  private Stream<String> writtenBy(Predicate<String> projects) {
    return dataScan.inventory().reports().values().stream()
        .flatMap(report -> report.containers().stream())
        .filter(container -> projects.test(container.project()))
        .flatMap(container -> container.mounts().stream())
        .filter(DataReport.UsedMount::writable)
        .map(DataReport.UsedMount::source);
  }
}
