package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.reading.forecast.Moves.Move;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.spec.volume.Mount;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The warnings of a plan: risks of applying it, and limits of its accuracy. */
final class Warnings {
  private static final int MAX = 20;

  private Warnings() {}

  /**
   * Returns the plan's general warnings, then each service's, most affected service first.
   *
   * @param isReachable whether the node's agent answers the leader
   */
  static List<String> of(Effects effects, Predicate<NodeId> isReachable) {
    List<String> all = new ArrayList<>();
    accuracyWarning(effects).ifPresent(all::add);
    silentNodes(effects, isReachable).ifPresent(all::add);
    waitingDrains(effects.withRequest()).forEach(all::add);
    VolumePins pins = VolumePins.of(effects.withRequest().latest());
    effects.services().forEach(effect -> addServiceWarnings(effects, pins, effect, all));
    effects
        .services()
        .forEach(effect -> LostRequests.warning(effects.withRequest(), effect).ifPresent(all::add));
    if (all.size() <= MAX) {
      return all;
    }
    List<String> first = new ArrayList<>(all.subList(0, MAX - 1));
    first.add("There are " + (all.size() - first.size()) + " more warnings.");
    return first;
  }

  private static Optional<String> accuracyWarning(Effects effects) {
    return switch (effects.ending()) {
      case REPEATING ->
          Optional.of(
              "The update is too long to play through. Its first steps succeed, and the plan"
                  + " assumes that the others go the same way.");
      case OUT_OF_BUDGET ->
          Optional.of(
              "The plan is incomplete: there was time for the first steps only. More tasks may"
                  + " start, stop or be pending than it says.");
      case SETTLED ->
          effects.withRequest().determinism().areCountsExact()
              ? Optional.empty()
              : Optional.of(
                  "Room is scarce. How many tasks find a node may depend on the order in which"
                      + " they start and stop.");
    };
  }

  /** Such a drain touches no task of the service, so that has no effect to report it with. */
  private static Stream<String> waitingDrains(ForecastTrace trace) {
    ClusterState last = trace.latest();
    return trace.requestNodes().stream()
        .flatMap(node -> last.tasksOn(node).stream())
        .flatMap(task -> task.serviceId().stream())
        .distinct()
        .flatMap(id -> last.services().get(id).stream())
        .flatMap(service ->
            Unavailability.of(last, service)
                .flatMap(Unavailability::drainText)
                .map(text -> "Service " + service.name() + ": " + text + ".")
                .stream());
  }

  private static Optional<String> silentNodes(Effects effects, Predicate<NodeId> isReachable) {
    List<String> names =
        effects.services().stream()
            .flatMap(ServiceEffect::stops)
            .map(Move::node)
            .distinct()
            .filter(node -> !isReachable.test(node))
            .filter(node -> !NodeConditions.isLost(effects.withRequest().latest(), node))
            .map(effects::nameOf)
            .sorted()
            .toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The leader gets no answer from "
                + Words.names(names)
                + ". Tasks there may keep running after they were told to stop.");
  }

  private static void addServiceWarnings(
      Effects effects, VolumePins pins, ServiceEffect effect, List<String> all) {
    ClusterState last = effects.withRequest().latest();
    Service service = effect.service();
    String name = service.name();
    if (!last.services().contains(service.id())) {
      return;
    }
    boolean stops = effect.stops().findAny().isPresent();
    int lost = effect.lostTasks(last);
    if (stops && effect.runningBefore() > 0 && !service.spec().isJob()) {
      if (effect.runningAfter() == 0) {
        all.add("No task of " + name + " runs afterwards.");
      } else if (lost > 0) {
        all.add(
            "Only %s of %s afterwards, instead of %s."
                .formatted(
                    Words.count(effect.runningAfter(), "task"),
                    name + Words.form(effect.runningAfter(), " runs", " run"),
                    effect.runningAfter() + lost));
      } else if (effect.trace().minRunning() == 0) {
        all.add("No task of " + name + " runs for a while.");
      }
    }
    if (effects.ending() == ForecastTrace.Ending.SETTLED
        && effects.withRequest().isInRequest(service.id())
        && last.updatingServices().contains(service.id())) {
      all.add(
          "The update of "
              + name
              + (service.hold().isPresent() && service.updateStatus().isPresent()
                  ? " would not begin: it " + service.updateStatus().get().message() + "."
                  : " would not finish while its new tasks are pending."));
    }
    if (effects.withRequest().isInRequest(service.id())) {
      last.services()
          .get(service.id())
          .flatMap(UpdateFailure::obstacleOf)
          .ifPresent(why -> all.add("The update of " + name + " would fail: " + why));
    }
    if (stops) {
      new DataAdvice(last, pins, service)
          .trouble()
          .ifPresent(text -> all.add("Service " + name + ": " + text + "."));
    }
    if (effect.runningAfter() > Math.max(1, effect.runningBefore()) && last.nodes().size() > 1) {
      last.services()
          .get(service.id())
          .flatMap(grown -> oneNodeWarning(pins, grown))
          .ifPresent(all::add);
    }
    if (hasLocalData(last, service) && effect.moves().stream().anyMatch(Moves::changeNode)) {
      all.add(
          "Tasks of "
              + name
              + " change node. Data in their local volumes and bind mounts stays behind.");
    }
    if (effect.isBusy()) {
      all.add(
          "Tasks of "
              + name
              + " are starting or stopping already. The plan counts only what it adds to that.");
    }
  }

  /** Whoever adds replicas may expect them to outlive a machine. */
  private static Optional<String> oneNodeWarning(VolumePins pins, Service service) {
    return pins.pinnedData(service, 1).stream()
        .filter(data -> service.spec().isReplicated() && pins.pinnedData(service, 2).contains(data))
        .findFirst()
        .map(data ->
            "All %d replicas of %s run on %s, because of %s. To spread them, see guides/uploads.md."
                .formatted(
                    service.spec().replicas(),
                    service.name(),
                    pins.holder(data).map(Node::displayName).orElse("one node"),
                    data.kindAndName()));
  }

  static boolean hasLocalData(ClusterState state, Service service) {
    return service.spec().taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream()
            .filter(Mount::isWritable)
            .map(MountKind::of)
            .anyMatch(kind -> kind.isLocalVolume() || kind.isBind())
        || state.tasksOf(service.id()).stream()
            .anyMatch(task -> !task.anonymousVolumes().isEmpty());
  }
}
