package dev.waggle.manager.core.commands.data.move;

import static dev.waggle.manager.core.state.decision.RejectedException.conflict;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.DataMove;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.VolumeRules;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the services of a move would miss on its target: unpinned data, and local images. */
public record LeftBehind(MovePlan plan) {
  /**
   * Asks both nodes, and returns the plan's notes.
   *
   * @throws RejectedException if a service would lose data or its image
   */
  public List<String> check(NodeDisks disks) {
    List<Service> services = plan.group().services();
    DataMove move = plan.moving("").move();
    plan.state().services().stream()
        .filter(other -> services.stream().noneMatch(own -> own.id().equals(other.id())))
        .forEach(other -> checkOutsider(other, move));
    DataQuery data = DataSearch.queryFor(services.stream().flatMap(this::unpinned).toList());
    Inventory nodes =
        disks.ask(
            List.of(plan.from(), plan.to()),
            new DataQuery(
                data.volumes(),
                data.paths(),
                services.stream().map(service -> service.spec().imageOrEmpty()).distinct().toList(),
                List.of()));
    DataReport source = report(nodes, plan.from());
    DataReport target = report(nodes, plan.to());
    List<String> notes = new ArrayList<>();
    for (Service service : services) {
      unpinned(service)
          .forEach(one -> checkData(service, one, source, target).ifPresent(notes::add));
      String image = service.spec().imageOrEmpty();
      boolean isLocal =
          plan.state().images().contains(image)
              ? ImageCopies.isLost(plan.state(), image)
              : !ImageReference.hasDigest(image)
                  && !source.imagesFromRegistry().getOrDefault(image, true);
      if (isLocal && !target.imageVolumes().containsKey(image)) {
        throw conflict(
            "%s lacks the image %s of %s, and may be unable to pull it: pull or load it there, or deploy with --build"
                .formatted(plan.to().displayName(), image, service.name()));
      }
      if (service.spec().isReplicated()
          && service.spec().replicas() > 0
          && plan.state().tasksOf(service.id()).stream().noneMatch(DesiredState::isWanted)) {
        notes.add(
            "%1$s has ended, and its restart policy keeps it so. To start it: docker service update --force %1$s"
                .formatted(service.name()));
      }
    }
    plan.tasks().stream()
        .filter(task -> plan.group().isFollowedBy(task) && task.nodeId().isPresent())
        .forEach(task -> checkSuccessor(disks, task));
    plan.tasks().forEach(task -> checkTask(task).ifPresent(notes::add));
    if (plan.from().spec().availabilityOrDefault() == Availability.PAUSE) {
      notes.add(
          plan.from().displayName()
              + " is paused: if the move fails, no task starts there again until it is active");
    }
    return notes.stream().distinct().toList();
  }

  /** Refuses if the successor would lack a bind, or wait for data. Its spec may be a new one. */
  private void checkSuccessor(NodeDisks disks, Task task) {
    ClusterState state = plan.state();
    Service next = plan.release(new TaskData(state, task).service().orElseThrow(), task);
    VolumePins pins = VolumePins.of(state);
    List<LocalData> unlocated = pins.withoutNode(pins.pinnedData(next, task.slot()));
    List<LocalData> binds =
        Successors.neededBinds(next.spec().taskTemplateOrEmpty()).stream()
            .map(LocalData::path)
            .toList();
    if (unlocated.isEmpty() && binds.isEmpty()) {
      return;
    }
    Inventory nodes =
        disks.ask(
            unlocated.isEmpty() ? List.of(plan.from(), plan.to()) : DataSearch.nodesOf(state),
            DataSearch.queryFor(Stream.concat(unlocated.stream(), binds.stream()).toList()));
    for (LocalData bind : binds) {
      boolean moves =
          plan.outermost().stream()
              .anyMatch(outer -> LocalData.isWithin(bind.location(), outer.location()));
      Node node = moves ? plan.from() : plan.to();
      if (DataCopies.lookUp(report(nodes, node), bind).content() == DataReport.Content.MISSING) {
        throw conflict(
            "%s binds %s, which %s lacks: create it there, or deploy without it"
                .formatted(next.name(), bind.source(), node.displayName()));
      }
    }
    for (LocalData data : unlocated) {
      DataCopies seen = DataCopies.of(state, nodes, data);
      if (!seen.silent().isEmpty() || seen.copies() > seen.copiesOn(List.of(plan.to().id()))) {
        throw conflict(
            "%s also mounts %s, which another node may have. Pin it first: \"%s\""
                .formatted(next.name(), data.kindAndName(), NodePins.command(List.of(data))));
      }
    }
  }

  /** Refuses if a service that does not follow the data could go on with the old copy. */
  private void checkOutsider(Service service, DataMove move) {
    LocalData data =
        DataClaims.mounted(service.spec()).stream().filter(move::touches).findFirst().orElse(null);
    if (data == null
        || TaskSlot.isGlobal(service)
        || service.isOneOff()
        || service.dataPolicy().ignoresPins()) {
      return;
    }
    VolumePins pins = VolumePins.of(plan.state());
    if (DataGroup.allowedFor(List.of(service.spec())).test(plan.from())
        && DataClaims.slots(service.spec())
            .anyMatch(
                slot -> pins.refusal(pins.pinnedData(service, slot), plan.from()).isEmpty())) {
      throw conflict(
          "%s mounts %s, and would keep the old copy".formatted(service.name(), data.kindAndName())
              + howToPin(service, data)
              + (service.policies().pinned()
                  ? ""
                  : ". If each node may have its own: " + addLabel(service, DataAdvice.PER_NODE)));
    }
  }

  private String howToPin(Service service, LocalData data) {
    String binds =
        data.isBind()
            ? " --label-add " + ShellWord.argument(Label.VOLUMES_BINDS.key() + "=" + data.target())
            : "";
    return service.policies().autoscale().isPresent()
        ? ""
        : ". To move it along: "
            + (NodePins.has(plan.from(), data.key())
                ? "scale it to 0 if it runs on other nodes, then "
                    + addLabel(service, Label.VOLUMES.key() + "=" + VolumeRules.PINNED + binds)
                : '"' + NodePins.command(List.of(data), plan.from().displayName()) + '"');
  }

  private static String addLabel(Service service, String label) {
    return "\"docker service update --label-add %s %s\"".formatted(label, service.name());
  }

  private Stream<LocalData> unpinned(Service service) {
    List<String> moved = plan.outermost().stream().map(LocalData::location).toList();
    return plan.group().followers().stream()
        .filter(slot -> slot.service().id().equals(service.id()))
        .flatMap(slot ->
            DataClaims.mounted(service.spec(), slot.number()).stream()
                .filter(data -> !slot.pinned().contains(data)))
        .filter(
            data -> moved.stream().noneMatch(outer -> LocalData.isWithin(data.location(), outer)))
        .distinct();
  }

  private Optional<String> checkData(
      Service service, LocalData data, DataReport source, DataReport target) {
    DataReport.HostPath old = DataCopies.lookUp(source, data);
    DataReport.HostPath onTarget = DataCopies.lookUp(target, data);
    DataReport.Content next = onTarget.content();
    String text = service.name() + " also mounts " + data.kindAndName() + ", which is not pinned";
    boolean hasFiles = old.content() == DataReport.Content.FILLED;
    if (hasFiles && data.writable() && !old.network() && !onTarget.network()) {
      throw conflict(text + " and not read-only" + howToPin(service, data));
    }
    if (hasFiles
        ? next != DataReport.Content.FILLED
        : data.isBind() && old.content() != next && next == DataReport.Content.MISSING) {
      throw conflict(
          text + ", and " + plan.to().displayName() + " lacks it" + howToPin(service, data));
    }
    return hasFiles && !old.network()
        ? Optional.of(text + ": it gets the copy that " + plan.to().displayName() + " has")
        : Optional.empty();
  }

  private Optional<String> checkTask(Task task) {
    TaskData data = new TaskData(plan.state(), task);
    Optional<String> name = data.service().map(Service::name);
    if (!plan.group().isFollowedBy(task)) {
      return name.map(own ->
          "%s follows no pin: on %s it keeps the old copy, and on %s it gets the moved data"
              .formatted(own, plan.from().displayName(), plan.to().displayName()));
    }
    Service service = data.service().orElseThrow();
    if (service.spec().isReplicated()
        && !service.isOneOff()
        && service.policies().volumeRules().keepsAnonymous().orElse(true)
        && !plan.items().containsAll(task.anonymousVolumes())) {
      throw conflict(
          service.name()
              + " has anonymous volumes that are not pinned. Copy their files to a named volume, or let them start empty: "
              + addLabel(service, Label.VOLUMES_ANONYMOUS.key() + "=renew"));
    }
    return Optional.empty();
  }

  private static DataReport report(Inventory nodes, Node node) {
    return Optional.ofNullable(nodes.reports().get(node.id()))
        .orElseThrow(() -> conflict(nodes.whySilent(node) + ": a move needs both nodes"));
  }
}
