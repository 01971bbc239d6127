package dev.waggle.manager.core.reading.history;

import dev.waggle.manager.core.rules.text.TaskErrors;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.RemoteClient;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.task.CheckOutput;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Converts an applied log entry to history rows, one for each change that users can see. Changes to
 * internal bookkeeping produce no row.
 */
public final class HistoryRows {
  /** The change text of the swarm's row for a backup. */
  public static final String BACKED_UP = "backup taken";

  /** The change text for a restore, followed by the time of the backup. */
  public static final String RESTORED = "restored from the backup of ";

  private final Applied applied;

  /** Specs removed by this entry. A spec may be removed together with its last task. */
  private final Map<String, RetainedSpec> removedSpecs = new TreeMap<>();

  private HistoryRows(Applied applied) {
    this.applied = applied;
    for (ClusterEvent event : applied.events()) {
      if (event.ref().kind() == ObjectKind.RETAINED_SPEC && event.after().isEmpty()) {
        event
            .before()
            .map(RetainedSpec.class::cast)
            .ifPresent(spec -> removedSpecs.put(spec.key(), spec));
      }
    }
  }

  /**
   * The rows of one entry, in its order.
   *
   * @param seenAt the time for an entry that does not say when it was decided
   */
  public static List<HistoryRow> of(HistoryLine line, Applied applied, Instant seenAt) {
    return new HistoryRows(applied).rows(line, applied.decidedAt().orElse(seenAt));
  }

  private List<HistoryRow> rows(HistoryLine line, Instant time) {
    Instant at = time.truncatedTo(ChronoUnit.MICROS);
    List<HistoryRow> rows = new ArrayList<>();
    int position = 0;
    for (ClusterEvent event : applied.events()) {
      HistoryKey key = HistoryKey.of(line, event.index(), position++);
      facts(event).map(facts -> row(key, at, event, facts)).ifPresent(rows::add);
    }
    return rows;
  }

  private static HistoryRow row(
      HistoryKey key, Instant at, ClusterEvent event, HistoryFacts facts) {
    return new HistoryRow(
        key, at, event.by(), type(event.ref().kind()), action(event), event.ref().key(), facts);
  }

  private static String type(ObjectKind kind) {
    return switch (kind) {
      case CLUSTER -> "swarm";
      case NODE -> "node";
      case NETWORK -> "network";
      case SECRET -> "secret";
      case CONFIG -> "config";
      case VOLUME -> "volume";
      case IMAGE -> "image";
      case SERVICE, RETAINED_SPEC -> "service";
      case TASK -> "task";
      case CONSOLE_SESSION -> "session";
      case STACK_REVISION, STACK_VALUES -> "stack";
    };
  }

  private static String action(ClusterEvent event) {
    if (event.before().isEmpty()) {
      return "create";
    }
    return event.after().isEmpty() ? "remove" : "update";
  }

  private Optional<HistoryFacts> facts(ClusterEvent event) {
    Optional<StoredObject> subject = event.after().or(event::before);
    if (subject.isEmpty()) {
      return Optional.empty();
    }
    StoredObject object = subject.get();
    return switch (object) {
      case Task task -> task(task, before(event, Task.class));
      case Service service -> service(service, before(event, Service.class));
      case Node node -> node(node, before(event, Node.class));
      case Cluster cluster -> cluster(cluster, before(event, Cluster.class));
      case Secret secret -> Optional.of(payload(secret, before(event, Secret.class)));
      case Config config -> Optional.of(payload(config, before(event, Config.class)));
      case Network network ->
          Optional.of(
              HistoryFacts.named(network.name())
                  .withMessage(
                      Overlay.of(network)
                          .map(overlay ->
                              overlay.pools().configs().stream()
                                  .flatMap(pool -> pool.subnet().stream())
                                  .collect(Collectors.joining(", ", "subnet ", "")))
                          .orElse("")));
      case Volume volume -> {
        HistoryFacts current = volume(volume);
        boolean isSame =
            before(event, Volume.class).map(HistoryRows::volume).equals(Optional.of(current));
        yield isSame ? Optional.empty() : Optional.of(current);
      }
      case StoredImage image -> {
        boolean isSame =
            before(event, StoredImage.class)
                .filter(old -> old.holders().isEmpty() == image.holders().isEmpty())
                .isPresent();
        yield isSame ? Optional.empty() : Optional.of(storedImage(image));
      }
      case StackRevision revision -> {
        RevisionSummary summary = revision.summary();
        yield event.before().isEmpty() && summary.origin() != RevisionSummary.Origin.FOUND
            ? Optional.of(
                HistoryFacts.named(revision.stack())
                    .withState(summary.origin().apiName())
                    .withMessage(
                        "revision "
                            + summary.number()
                            + summary.target().map(old -> ", as " + old + " was").orElse("")))
            : Optional.empty();
      }
      case ConsoleSession session ->
          Optional.of(
              HistoryFacts.named(session.name())
                  .withState(session.isOpened() ? "opened" : "link")
                  .withMessage(
                      session.role().apiName()
                          + " until "
                          + session
                              .createdAt()
                              .plus(session.lifetime())
                              .truncatedTo(ChronoUnit.SECONDS)));
      case StackValues _ -> Optional.empty(); // "waggle stack env ls" says who has changed them
      case RetainedSpec _ -> Optional.empty(); // the service's row covers it
    };
  }

  private static HistoryFacts storedImage(StoredImage image) {
    return HistoryFacts.named(image.key())
        .withState(image.holders().isEmpty() ? "lost" : "stored")
        .withMessage(
            image.holders().isEmpty()
                ? "no manager has a copy"
                : Words.bytes(image.content().size()) + " for " + image.content().platform());
  }

  private static HistoryFacts volume(Volume volume) {
    int nodes = volume.publications().size();
    return HistoryFacts.named(volume.name())
        .withState(
            volume.bookkeeping().pendingDelete()
                ? "removing"
                : volume.spec().availability().orElse(""))
        .withMessage("on " + nodes + " " + Words.plural(nodes, "node"));
  }

  /** Returns the object before an update; empty if it was created or removed. */
  private static <T> Optional<T> before(ClusterEvent event, Class<T> type) {
    return event.after().isEmpty() ? Optional.empty() : event.before().map(type::cast);
  }

  private static <T extends PayloadObject<T>> HistoryFacts payload(T payload, Optional<T> before) {
    boolean replaced =
        payload.isSuperseded() && before.filter(old -> !old.isSuperseded()).isPresent();
    return HistoryFacts.named(payload.name()).withChanged(replaced ? ChangedPart.REPLACED : "");
  }

  private Optional<HistoryFacts> task(Task task, Optional<Task> before) {
    Optional<RetainedSpec> spec = specOf(task);
    HistoryFacts current = taskFacts(task, spec);
    boolean changed = before.isEmpty() || !taskFacts(before.get(), spec).equals(current);
    boolean isNotable = before.isEmpty() || !isStarting(task) || hasNewTarget(before.get(), task);
    if (before.filter(old -> old.status().isUnhealthy()).isPresent()
        && task.status().isServing()
        && current.changed().isEmpty()) {
      return Optional.of(current.withChanged(TaskRow.RECOVERED));
    }
    return changed && isNotable ? Optional.of(current) : Optional.empty();
  }

  /**
   * Whether the task is between ASSIGNED and RUNNING without an error. Such a task gets a row only
   * if its desired state or node changes.
   */
  private static boolean isStarting(Task task) {
    return task.state().isAfter(TaskState.ASSIGNED)
        && task.state().isBefore(TaskState.RUNNING)
        && task.status().err().filter(text -> !text.isEmpty()).isEmpty();
  }

  private static boolean hasNewTarget(Task before, Task task) {
    return before.desiredState() != task.desiredState() || !before.nodeId().equals(task.nodeId());
  }

  private Optional<RetainedSpec> specOf(Task task) {
    return applied
        .state()
        .specWithDefaultsOf(task)
        .or(() ->
            task.serviceId()
                .map(id -> RetainedSpec.key(id, task.bookkeeping().specVersion()))
                .map(removedSpecs::get));
  }

  private static HistoryFacts taskFacts(Task task, Optional<RetainedSpec> spec) {
    Optional<String> node = task.nodeId().map(NodeId::value);
    String slot = task.slot() > 0 ? Long.toString(task.slot()) : node.orElse("");
    return HistoryFacts.named(spec.map(s -> s.serviceName() + "." + slot).orElse(slot))
        .withTask(task.serviceId().map(ServiceId::value), task.slot(), node)
        .withState(task.state().apiName())
        .withDesiredState(task.desiredState().apiName())
        .withImage(spec.flatMap(s -> image(s.taskTemplate())))
        .withChanged(TaskRow.failuresOf(task))
        .withMessage(message(task, spec));
  }

  private static String message(Task task, Optional<RetainedSpec> spec) {
    List<String> words = new ArrayList<>();
    task.status().message().filter(text -> !text.isEmpty()).ifPresent(words::add);
    task.status()
        .err()
        .filter(text -> !text.isEmpty())
        .map(CheckOutput::strip)
        .map(text -> spec.map(known -> TaskErrors.redact(task, text, known)).orElse(text))
        .ifPresent(words::add);
    task.status()
        .containerStatus()
        .filter(container -> task.state().isTerminal() && container.exitCode() != 0)
        .ifPresent(container -> words.add("exit code " + container.exitCode()));
    return TaskErrors.redactAll(String.join(": ", words));
  }

  private static Optional<String> image(TaskSpec spec) {
    return spec.containerSpec().flatMap(ContainerSpec::image);
  }

  private static Optional<HistoryFacts> service(Service service, Optional<Service> before) {
    String changed = before.map(b -> SpecChanges.service(b.spec(), service.spec())).orElse("");
    HistoryFacts facts =
        HistoryFacts.named(service.name())
            .withImage(image(service.spec().taskTemplateOrEmpty()))
            .withChanged(changed);
    Optional<UpdateStatus> update = service.updateStatus();
    if (update.isPresent()) {
      facts =
          facts
              .withState(update.get().state().apiName())
              .withMessage(TaskErrors.withoutTemplates(update.get().message()));
    }
    List<String> actions = before.map(b -> PolicyActions.between(b, service)).orElse(List.of());
    if (!actions.isEmpty()) {
      facts = facts.withMessage(TaskErrors.withoutTemplates(String.join("; ", actions)));
    }
    boolean isVisible =
        before.isEmpty()
            || !changed.isEmpty()
            || !actions.isEmpty()
            || !before.get().updateStatus().equals(service.updateStatus());
    return isVisible ? Optional.of(facts) : Optional.empty();
  }

  private static Optional<HistoryFacts> node(Node node, Optional<Node> before) {
    String changed = before.map(b -> SpecChanges.node(b.spec(), node.spec())).orElse("");
    Optional<String> action =
        before.flatMap(
            b -> PolicyActions.dataMove(b, node).or(() -> PolicyActions.imageCleanup(b, node)));
    boolean isVisible =
        before.isEmpty()
            || action.isPresent()
            || !changed.isEmpty()
            || !before.get().status().equals(node.status())
            || before.get().role() != node.role();
    return isVisible
        ? Optional.of(
            HistoryFacts.named(node.hostname())
                .withState(node.status().state().apiName())
                .withChanged(changed)
                .withMessage(action.or(node.status()::message).orElse("")))
        : Optional.empty();
  }

  private static Optional<HistoryFacts> cluster(Cluster cluster, Optional<Cluster> before) {
    String changed = before.map(b -> changed(b, cluster)).orElse("");
    return before.isEmpty() || !changed.isEmpty()
        ? Optional.of(HistoryFacts.named(cluster.spec().name().orElse("")).withChanged(changed))
        : Optional.empty();
  }

  private static String changed(Cluster before, Cluster after) {
    List<String> words = new ArrayList<>();
    words.add(SpecChanges.cluster(before.spec(), after.spec()));
    Cluster.Bookkeeping old = before.bookkeeping();
    Cluster.Bookkeeping current = after.bookkeeping();
    words.add(old.workerToken().equals(current.workerToken()) ? "" : "worker join token");
    words.add(old.managerToken().equals(current.managerToken()) ? "" : "manager join token");
    words.add(old.unlockKey().equals(current.unlockKey()) ? "" : "unlock key");
    words.add(old.caCertPem().equals(current.caCertPem()) ? "" : "CA certificate");
    if (!old.signerCertPem().equals(current.signerCertPem())) {
      words.add("root rotation begun");
    } else if (before.rootRotationInProgress() && !after.rootRotationInProgress()) {
      words.add("root rotation ended");
    }
    words.add(old.settings().equals(current.settings()) ? "" : "settings");
    if (current.backedUpAt().isPresent() && !current.backedUpAt().equals(old.backedUpAt())) {
      words.add(BACKED_UP);
    }
    if (old.restoration().filter(begun -> begun.restoredAt().isEmpty()).isPresent()) {
      current
          .restoration()
          .filter(done -> done.restoredAt().isPresent())
          .ifPresent(done ->
              words.add(RESTORED + done.takenAt() + (done.rehearsal() ? ", as a rehearsal" : "")));
    }
    List<RemoteClient> known = old.clients().stream().map(RemoteClient::withoutRoot).toList();
    current.clients().stream()
        .filter(client -> !known.contains(client.withoutRoot()))
        .forEach(client ->
            words.add("client " + client.name() + (client.revoked() ? " revoked" : " added")));
    words.removeIf(String::isEmpty);
    return String.join(", ", words);
  }
}
