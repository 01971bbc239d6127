package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.reading.forecast.Plan.PlannedChange;
import dev.waggle.manager.core.rules.text.SpecDifference;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The direct changes of a plan's requests, before any decider runs: rows, versions and title. */
public final class Changes {
  static final String CREATE = "create";
  static final String UPDATE = "update";
  static final String REMOVE = "remove";

  private final UnaryOperator<String> apiName;
  private final List<PlannedChange> rows = new ArrayList<>();
  private final List<ObjectVersion> versions = new ArrayList<>();
  private final List<String> titles = new ArrayList<>();
  private final List<String> replaced = new ArrayList<>();
  private final Set<String> removed = new HashSet<>();

  /** An object's type, name and spec, as shown to users. */
  private record Subject(String type, String name, Object spec) {

    static Optional<Subject> of(StoredObject object) {
      return switch (object) {
        case Service service -> Optional.of(new Subject("service", service.name(), service.spec()));
        case Node node -> Optional.of(new Subject("node", node.displayName(), node.spec()));
        case Secret secret -> Optional.of(new Subject("secret", secret.name(), secret.spec()));
        case Config config -> Optional.of(new Subject("config", config.name(), config.spec()));
        case Network network -> Optional.of(new Subject("network", network.name(), network.spec()));
        case Task _,
            Volume _,
            Cluster _,
            RetainedSpec _,
            ConsoleSession _,
            StackRevision _,
            StackValues _,
            StoredImage _ ->
            Optional.empty();
      };
    }
  }

  private Changes(UnaryOperator<String> apiName) {
    this.apiName = apiName;
  }

  /** Returns no changes, for a simulation of failing or joining nodes. */
  public static Changes none() {
    return new Changes(UnaryOperator.identity());
  }

  /**
   * Collects the changes of a draft on which no decider has run.
   *
   * @param apiName the API's name of a record component
   */
  public static Changes collect(Draft draft, UnaryOperator<String> apiName) {
    Changes changes = new Changes(apiName);
    for (Change change : draft.toTransaction(0, 0).changes()) {
      Optional<StoredObject> before = draft.base().find(change.ref());
      Optional<StoredObject> after = draft.state().find(change.ref());
      if (before.isPresent()) {
        Subject.of(before.get()).ifPresent(old -> changes.addChanged(before.get(), old, after));
      } else {
        after.ifPresent(object -> changes.addCreated(draft, object));
      }
    }
    return changes;
  }

  private void addCreated(Draft draft, StoredObject object) {
    Optional<Subject> found = Subject.of(object);
    if (found.isEmpty()) {
      return;
    }
    Subject subject = found.get();
    Optional<String> former = predecessor(draft.base(), object).map(StoredObject::key);
    if (former.isPresent()) {
      replaced.add(subject.name());
      addFieldRow(
          former.get(),
          subject,
          new SpecDifference.Field("Data", Optional.empty(), Optional.empty()));
    } else {
      addObjectRow("", subject, CREATE, "created");
      titles.add("Create " + subject.name());
    }
  }

  /** The secret or config whose name a new one takes over. */
  private static Optional<? extends StoredObject> predecessor(
      ClusterState before, StoredObject created) {
    if (created instanceof Secret secret) {
      return before.secretNamed(secret.name());
    }
    return created instanceof Config config ? before.configNamed(config.name()) : Optional.empty();
  }

  private void addChanged(StoredObject before, Subject old, Optional<StoredObject> after) {
    versions.add(new ObjectVersion(old.type(), before.key(), old.name(), before.version().index()));
    Optional<Subject> next = after.flatMap(Subject::of);
    if (next.isEmpty()) {
      // Superseded versions of a secret or config share its name and go with it. List it once.
      boolean isPayload = before instanceof Secret || before instanceof Config;
      if (!isPayload || removed.add(old.type() + " " + old.name())) {
        addObjectRow(before.key(), old, REMOVE, "removed");
        titles.add("Remove " + old.name());
      }
      return;
    }
    List<SpecDifference.Field> fields = SpecDifference.of(old.spec(), next.get().spec(), apiName);
    fields.forEach(field -> addFieldRow(before.key(), old, field));
    if (!fields.isEmpty() || before instanceof Service) {
      titles.add(verb(after.orElseThrow(), fields) + " " + old.name());
    }
  }

  private static String verb(StoredObject after, List<SpecDifference.Field> fields) {
    if (after instanceof Service service && service.isRollingBack()) {
      return "Roll back";
    }
    String only = fields.size() == 1 ? fields.getFirst().name() : "";
    if (after instanceof Node node && only.equals(SpecDifference.AVAILABILITY)) {
      return switch (node.spec().availabilityOrDefault()) {
        case ACTIVE -> "Activate";
        case PAUSE -> "Pause";
        case DRAIN -> "Drain";
      };
    }
    return switch (only) {
      case SpecDifference.REPLICAS -> "Scale";
      case SpecDifference.RESTART -> "Restart";
      default -> "Update";
    };
  }

  private void addObjectRow(String id, Subject subject, String action, String participle) {
    rows.add(
        new PlannedChange(
            subject.type(),
            id,
            subject.name(),
            action,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            subject.type() + " " + subject.name() + " is " + participle));
  }

  private void addFieldRow(String id, Subject subject, SpecDifference.Field field) {
    rows.add(
        new PlannedChange(
            subject.type(),
            id,
            subject.name(),
            UPDATE,
            Optional.of(field.name()),
            field.from(),
            field.to(),
            subject.name() + ": " + text(field)));
  }

  private static String text(SpecDifference.Field field) {
    if (field.name().equals(SpecDifference.RESTART)) {
      return "its tasks are restarted";
    }
    return field.from().isEmpty() && field.to().isEmpty()
        ? field.name() + " changes"
        : field.name() + " " + field.from().orElse("none") + " → " + field.to().orElse("none");
  }

  List<PlannedChange> rows() {
    return List.copyOf(rows);
  }

  List<ObjectVersion> versions() {
    return List.copyOf(versions);
  }

  boolean has(String action) {
    return rows.stream().anyMatch(row -> row.action().equals(action));
  }

  /** Whether there is only one change, so that the title describes it fully. */
  boolean isSingle() {
    return replaced.size() == 1 || (replaced.isEmpty() && titles.size() == 1);
  }

  /** Returns a title such as "Scale web". Replacing a secret includes its services' updates. */
  public String title() {
    if (!replaced.isEmpty()) {
      return "Replace " + Words.names(replaced);
    }
    return switch (titles.size()) {
      case 0 -> "No change";
      case 1 -> titles.getFirst();
      default -> titles.size() + " changes";
    };
  }
}
