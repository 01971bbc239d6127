package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.DataHistory;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads from a stack's revisions which data it uses, and has used. A revision may turn good, and
 * then fail. So it stores only the history before it, and its own part is added on reading.
 */
public record DataUse(Stack stack) {
  public DataHistory history() {
    return historyBefore(Long.MAX_VALUE);
  }

  public DataHistory historyBefore(long number) {
    List<StackRevision> revisions = stack.revisions();
    Optional<DataHistory> stored =
        revisions.isEmpty() ? stack.memory().dataHistory() : Optional.empty();
    DataHistory history = stored.orElse(DataHistory.NONE);
    for (int index = revisions.size() - 1; index >= 0; index--) {
      StackRevision revision = revisions.get(index);
      if (stored.isEmpty()) {
        stored = revision.memory().flatMap(StackMemory::dataHistory);
        history = stored.orElse(history);
      }
      if (revision.number() < number) {
        history = after(history, revision);
      }
    }
    return history;
  }

  /** Of a revision that is not good, only the services count that have run on their new data. */
  private DataHistory after(DataHistory history, StackRevision revision) {
    List<String> moved = revision.runsOrDefault().onNewData();
    if (!revision.isGood() && moved.isEmpty()) {
      return history;
    }
    Map<String, DataHistory.User> users = users(revision);
    if (!revision.isGood()) {
      StackReport.awaitedServices(revision)
          .filter(name -> !moved.contains(name))
          .forEach(name -> users.compute(name, (_, _) -> history.users().get(name)));
    }
    return history.after(users);
  }

  /** Returns the services that the revision gives other data or dependencies. */
  Stream<String> changedUsers(StackRevision revision) {
    Map<String, DataHistory.User> before = historyBefore(revision.number()).users();
    Map<String, DataHistory.User> after = users(revision);
    return StackReport.awaitedServices(revision)
        .filter(name -> !Objects.equals(before.get(name), after.get(name)));
  }

  private Map<String, DataHistory.User> users(StackRevision revision) {
    return users(revision.content().services(), dropped(revision));
  }

  /** Returns the services that stay although they have left the file. */
  public List<String> dropped(StackRevision revision) {
    return revision.memory().flatMap(StackMemory::dropped).orElse(List.of());
  }

  /** A dropped service is no user, even if it still runs, until no service depends on it. */
  public static Map<String, DataHistory.User> users(
      List<ServiceSpec> services, Collection<String> dropped) {
    Set<String> gone = new HashSet<>(dropped);
    services.stream()
        .filter(spec -> !spec.isJob() && !dropped.contains(spec.nameOrEmpty()))
        .flatMap(spec -> Labels.policies(spec).dependsOn().stream())
        .forEach(gone::remove);
    Map<String, DataHistory.User> users = new TreeMap<>();
    for (ServiceSpec spec : services) {
      Policies policies = Labels.policies(spec);
      // A job copies or saves data, and per-node declares a cache.
      List<DataHistory.Write> writes =
          spec.isJob() || policies.volumeRules().perNode() ? List.of() : writes(spec);
      if (!gone.contains(spec.nameOrEmpty())
          && !(writes.isEmpty() && policies.dependsOn().isEmpty())) {
        users.put(spec.nameOrEmpty(), new DataHistory.User(writes, policies.dependsOn()));
      }
    }
    return users;
  }

  public static String repository(ServiceSpec spec) {
    return ImageReference.repository(spec.imageOrEmpty()).orElse(spec.imageOrEmpty());
  }

  public static List<DataHistory.Write> writes(ServiceSpec spec) {
    String repository = repository(spec);
    List<DataHistory.Write> writes = new ArrayList<>();
    for (Mount mount : spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty()) {
      if (mount.isWritable()) {
        DataClaims.slots(spec)
            .flatMap(slot -> location(spec, mount, slot).stream())
            .distinct()
            .map(data -> new DataHistory.Write(data, mount.target().orElse(""), repository))
            .forEach(writes::add);
      }
    }
    return writes;
  }

  /** The host path, the share of a file server, or the volume's name. Empty if it is no data. */
  public static Optional<String> location(ServiceSpec spec, Mount mount, long slot) {
    String source = LocalData.sourceOf(spec.nameOrEmpty(), mount, slot);
    return switch (MountKind.of(mount, source)) {
      case PATH, VOLUME -> LocalData.of(spec.nameOrEmpty(), mount, slot).map(LocalData::location);
      case OFF_DISK ->
          mount.driverOption("type").equals("tmpfs")
              ? Optional.empty()
              : Optional.of(serverOf(mount) + mount.driverOption("device"));
      case PLUGIN, CLUSTER ->
          Optional.of(source).filter(name -> !name.isEmpty() && !name.contains("{{"));
      default -> Optional.empty();
    };
  }

  /** Leaves out the other options, which may have a password. */
  private static String serverOf(Mount mount) {
    return mount.driverOption("o").replaceFirst("^(?:.*?\\baddr=([^,]*))?.*", "$1");
  }
}
