package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.BackupJobs;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataWriters;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan.DataLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Builds the lines of a deploy plan that describe the stack's volumes and bind mounts. */
public final class PlanDataSection {
  private static final int MAX_LINES = 200;

  private final Stack before;
  private final Stack after;
  private final DesiredStack wanted;
  private final Map<String, String> obstacles;
  private final VolumePins oldPins;
  private final VolumePins pins;
  private final List<DataLine> lines = new ArrayList<>();
  private final DataNotes notes;
  private final BackupJobs backups;

  private boolean addsPins;

  /**
   * @param obstacles why data gets no node yet, by its key
   */
  public PlanDataSection(
      Stack before, Stack after, DesiredStack wanted, Map<String, String> obstacles) {
    this.before = before;
    this.after = after;
    this.wanted = wanted;
    this.obstacles = obstacles;
    notes = new DataNotes(after, wanted, new ArrayList<>());
    oldPins = VolumePins.of(before.state());
    pins = VolumePins.of(after.state());
    backups = BackupJobs.of(after.state());
    Map<String, LocalData> data = new TreeMap<>();
    Map<String, Set<Service>> users = new HashMap<>();
    for (Service service : after.services()) {
      DataAdvice advice = new DataAdvice(after.state(), pins, service);
      for (LocalData one :
          Stream.concat(DataClaims.mounted(service.spec()).stream(), advice.pinningData().stream())
              .toList()) {
        data.merge(one.source(), one, (first, next) -> first.writable() ? first : next);
        users
            .computeIfAbsent(one.source(), _ -> new TreeSet<>(Comparator.comparing(Service::name)))
            .add(service);
      }
      advice.specWarnings().forEach(text -> notes.note(service, text));

      addAnonymous(service, advice);
    }
    data.values().stream()
        .filter(one -> one.writable() || pins.isPinned(one))
        .limit(MAX_LINES)
        .forEach(one -> add(one, List.copyOf(users.getOrDefault(one.source(), Set.of()))));
    addRemote();
    if (addsPins) {
      notes
          .all()
          .add(
              Note.info(
                  "data is not replicated: a service with local data, also in its image's VOLUME, waits while its node is down. For a cache that may start empty, put "
                      + DataAdvice.PER_NODE
                      + " into the volume's labels, or into deploy.labels if the service has only caches"));
    }
  }

  public List<DataLine> lines() {
    return lines.stream().sorted(Comparator.comparing(DataLine::name)).toList();
  }

  public List<Note> notes() {
    return notes.all();
  }

  private void add(LocalData data, List<Service> users) {
    Optional<DataCopies> sightings =
        wanted.dataScan().covers(data)
            ? Optional.of(wanted.dataScan().of(after.state(), data))
            : Optional.empty();
    Optional<Node> holder = pins.holder(data);
    List<String> pinnedUsers =
        users.stream()
            .filter(user ->
                (user.dataPolicy().followsPins()
                        && (user.policies().pinned() || !pins.isUnrelatedPath(user.spec(), data)))
                    || data.target().isEmpty())
            .map(user -> after.shortName(user.name()))
            .toList();

    String text;
    if (holder.isPresent()
        && data.target().isEmpty()
        && users.stream()
            .allMatch(user ->
                DataAdvice.coveredVolumes(user.spec())
                    .anyMatch(kept -> kept.key().equals(data.key())))) {
      text = "on " + holder.get().displayName() + "; no longer mounted";
    } else if (holder.isPresent() && !pinnedUsers.isEmpty()) {
      text =
          describeLocation(data, holder.get(), sightings)
              + "; "
              + clause(pinnedUsers, "stay")
              + " there"
              + sightings.map(all -> otherCopies(all, holder.get())).orElse("");
    } else if (obstacles.containsKey(data.key()) && !pinnedUsers.isEmpty()) {
      text = clause(pinnedUsers, "wait") + ": " + obstacles.get(data.key());
    } else if (pins.isPinned(data) && !pinnedUsers.isEmpty()) {
      text =
          oldPins
                  .holder(data)
                  .map(old -> "was removed from " + old.displayName() + ", and starts empty")
                  .orElse(
                      sightings.filter(all -> all.copies() == 0).isPresent()
                          ? "new and empty"
                          : "has no node yet")
              + "; "
              + clause(pinnedUsers, "stay")
              + " where it is first used";
    } else if (sightings.filter(DataCopies::shared).isPresent()) {
      text = "the nodes share it, so it is not pinned";
    } else {
      text =
          "not pinned, so each node has its own"
              + sightings
                  .filter(all -> all.copies() > 0)
                  .map(all -> "; found on " + Locator.names(after.state(), all.filled().keySet()))
                  .orElse("");
    }

    addsPins |=
        pins.isPinned(data)
            && !oldPins.isPinned(data)
            && users.stream().noneMatch(user -> DataClaims.replicatesItself(user.spec()));
    lines.add(
        new DataLine(
            Printable.line(nameOf(data)),
            holder.map(Node::displayName),
            users.stream().map(Service::name).toList(),
            Printable.line(text),
            backup(data)));
    if (!data.isBind() && holder.isEmpty() && sightings.filter(DataCopies::isNowhere).isPresent()) {
      notes.noteMissing(data, users.getFirst());
    }
  }

  /** Adds the volumes of file servers and plugins. They have no node, but need a backup, too. */
  private void addRemote() {
    Map<String, Set<String>> users = new TreeMap<>();
    for (Service service : after.services()) {
      Specs.mounts(service.spec()).stream()
          .filter(mount -> mount.isWritable() && !mount.driverOption("type").equals("tmpfs"))
          .filter(
              mount -> List.of(MountKind.OFF_DISK, MountKind.PLUGIN).contains(MountKind.of(mount)))
          .flatMap(mount -> mount.source().stream())
          .forEach(name -> users.computeIfAbsent(name, _ -> new TreeSet<>()).add(service.name()));
    }
    users.entrySet().stream()
        .limit(MAX_LINES)
        .forEach(volume ->
            lines.add(
                new DataLine(
                    Printable.line(volume.getKey()),
                    Optional.empty(),
                    List.copyOf(volume.getValue()),
                    "its driver keeps it, so it is not pinned",
                    backup(LocalData.volume(volume.getKey())))));
  }

  private Optional<String> backup(LocalData data) {
    List<String> jobs =
        backups.saving(data).stream()
            .map(saver ->
                "%s (%s%s)"
                    .formatted(
                        after.shortName(saver.service().name()),
                        schedule(saver.service().spec()),
                        saver.subpath().map(path -> ", only the subpath " + path).orElse("")))
            .toList();
    return Optional.of(
        jobs.isEmpty() ? "no backup" : Printable.line("saved by " + Words.names(jobs)));
  }

  private static String schedule(ServiceSpec job) {
    return Stopped.is(job)
        ? "stopped"
        : job.labelsOrEmpty().getOrDefault(Label.CRON.key(), "no schedule");
  }

  /** Names an adopted anonymous volume by service and target, since its own name is random. */
  private String nameOf(LocalData data) {
    return wanted.memory().volumes().entrySet().stream()
        .filter(adopted -> adopted.getValue().equals(data.source()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(data.source());
  }

  private static String clause(List<String> services, String verb) {
    return Words.names(services) + " " + Words.form(services.size(), verb + "s", verb);
  }

  private String describeLocation(LocalData data, Node node, Optional<DataCopies> sightings) {
    String name = node.displayName();
    if (sightings
            .filter(all -> !all.isOn(node.id()) && !all.silent().containsKey(node.id()))
            .isPresent()
        && DataSearch.nodesOf(after.state()).contains(node)) {
      return NodePins.isWritten(node, data.key())
          ? "is gone from " + name + ", and no task starts until it is restored or created"
          : "new and empty on " + name;
    }
    return (oldPins.holder(data).isEmpty() ? "found on " : "on ")
        + name
        + (sightings.filter(all -> all.empty().contains(node.id())).isPresent() ? ", empty" : "");
  }

  private String otherCopies(DataCopies copies, Node holder) {
    List<NodeId> nodes =
        copies.filled().keySet().stream()
            .filter(node ->
                !copies.shared()
                    && !Objects.equals(copies.filled().get(node), copies.filled().get(holder.id())))
            .toList();
    return nodes.isEmpty() ? "" : "; another copy is on " + Locator.names(after.state(), nodes);
  }

  /** Adds lines for unpinned anonymous volumes. Pinned ones are listed with the other data. */
  private void addAnonymous(Service service, DataAdvice advice) {
    ServiceSpec spec = service.spec();
    if (service.policies().volumeRules().perNode()
        || advice.pinningData().stream().anyMatch(data -> data.target().isEmpty())) {
      return;
    }

    boolean pinned = service.dataPolicy().pinsAnonymous();
    Optional<List<String>> imageTargets = wanted.dataScan().imageVolumes(spec);
    List<String> targets =
        Stream.concat(
                Specs.mounts(spec).stream()
                    .filter(AnonymousVolumes::isAnonymous)
                    .flatMap(mount -> mount.target().stream()),
                imageTargets.orElse(List.of()).stream()
                    .filter(target -> !spec.isJob() && Specs.mountAt(spec, target).isEmpty())
                    .filter(target -> !Specs.hasDirectoryAt(spec, target)))
            .limit(MAX_LINES)
            .toList();
    String renewed = "anonymous; each task gets an empty one";
    List<String> withData =
        targets.stream()
            .filter(target -> !Specs.isScratch(spec, target))
            .filter(service.dataPolicy()::keepsAnonymousAt)
            .toList();
    String text =
        pinned
            ? "anonymous, new and empty; %s keeps it, and stays where it first starts"
                .formatted(after.shortName(service.name()))
            : spec.isGlobal()
                ? "anonymous; each node keeps its own"
                    + (DataWriters.startsFirst(spec) ? ", so it updates stop-first" : "")
                : "anonymous; each replica keeps its own while it stays on its engine";
    targets.forEach(target ->
        lines.add(
            new DataLine(
                Printable.line(service.name() + ":" + target),
                Optional.empty(),
                List.of(service.name()),
                withData.contains(target) ? text : renewed,
                withData.contains(target)
                    ? backup(LocalData.volume(AnonymousVolumes.name(service.name(), 1, target)))
                    : Optional.empty())));
    addsPins |=
        pinned
            && !DataClaims.replicatesItself(service.spec())
            && before.service(service.name()).isEmpty()
            && (imageTargets.isEmpty() || !withData.isEmpty());
    if (!withData.isEmpty() && advice.pinningData().isEmpty()) {
      advice
          .orderWarning(Printable.line(withData.getFirst()))
          .ifPresent(order -> notes.note(service, order));
    }
    notes.noteUnkeptVolumes(service);
  }
}
