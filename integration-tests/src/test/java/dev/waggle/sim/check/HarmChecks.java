package dev.waggle.sim.check;

import static dev.waggle.sim.check.ReleaseFacts.image;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.FailureAction;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.agent.Flaw;
import dev.waggle.sim.agent.SimContainers;
import dev.waggle.sim.check.ReleaseFacts.Seen;
import dev.waggle.sim.world.Simulation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks for what a healthy task is stopped, and that a drain costs no slot. */
public final class HarmChecks implements PolicyCheck {
  private final Simulation world;
  private final ReleaseFacts facts;
  private final Map<String, Integer> drains = new HashMap<>();

  /** The slots that came with a bad release, and so cost no healthy task. */
  private final Set<SimContainers.Slot> added = new HashSet<>();

  public HarmChecks(Simulation world, ReleaseFacts facts) {
    this.world = world;
    this.facts = facts;
  }

  @Override
  public void applied(Step step) {
    for (Task task : step.created()) {
      Service service = step.serviceOf(task).orElseThrow();
      if (Flaw.of(image(step.after(), task)).works()) {
        added.remove(slotOf(service, task));
      } else if (step.changesSpecOf(service) && Step.beside(step.before(), task).isEmpty()) {
        added.add(slotOf(service, task));
      }
    }
    for (Task old : step.stopped()) {
      Service service = step.serviceOf(old).orElseThrow();
      if (service.spec().isJob() || !facts.serves(old)) {
        continue;
      }
      if (step.isDrained(old)) {
        drained(step, service, old);
      } else {
        inPlaceOf(step.after(), service, old).forEach(next -> replaced(step, service, old, next));
      }
    }
    for (Task failed : step.failed()) {
      Flaw flaw = Flaw.of(image(step.after(), failed));
      step.serviceOf(failed)
          .filter(service -> inPlaceOf(step.after(), service, failed).anyMatch(facts::serves))
          .ifPresent(service -> {
            facts.count(
                Seen.SERVED_BESIDE_MISSING_IMAGE,
                flaw == Flaw.MISSING && !Invariants.startsFirst(service));
            facts.count(Seen.SERVED_BESIDE_LATE_CRASH, flaw == Flaw.LATE_CRASH);
          });
    }
  }

  static SimContainers.Slot slotOf(Service service, Task task) {
    return new SimContainers.Slot(service.id(), TaskSlot.of(service, task));
  }

  private static Stream<Task> inPlaceOf(ClusterState state, Service service, Task task) {
    return TaskSlot.of(service, task).tasks(state, service.id()).stream()
        .filter(Invariants::wanted);
  }

  private void replaced(Step step, Service service, Task old, Task next) {
    String image = image(step.after(), next);
    Flaw flaw = Flaw.of(image);
    // A task without a node may get the old one, unless its constraints exclude that.
    next.nodeId()
        .or(() -> old.nodeId().filter(_ -> flaw != Flaw.NOWHERE))
        .flatMap(world::hostOf)
        .ifPresent(host ->
            require(
                host.engine().images().present().contains(image),
                old,
                "for an image that " + host + " lacks: " + image));
    facts.count(Seen.STOPPED_FOR_PULLED_IMAGE, next.state().isBefore(TaskState.RUNNING));
    if (!flaw.works() && service.spec().isReplicated()) {
      long lost =
          step.after().tasksOf(service.id()).stream()
              .filter(Invariants::wanted)
              .filter(task -> !added.contains(slotOf(service, task)))
              .filter(task ->
                  inPlaceOf(step.after(), service, task)
                      .noneMatch(one -> Flaw.of(image(step.after(), one)).works()))
              .count();
      require(
          lost <= slotsAtRisk(service),
          old,
          "though bad releases then have " + lost + " slots: " + image);
      facts.count(Seen.STOPPED_FOR_LATE_CRASH, flaw == Flaw.LATE_CRASH);
    }
  }

  /**
   * Returns how many slots the old release must keep. With continue a bad one counts as deployed.
   */
  public static long safeSlots(Service service) {
    return service.spec().updateOrDefault().failureActionOrDefault() == FailureAction.CONTINUE
        ? 0
        : service.spec().replicas() - slotsAtRisk(service);
  }

  /** Returns how many slots the service's update config lets a bad release take. */
  private static long slotsAtRisk(Service service) {
    UpdateConfig config = service.spec().updateOrDefault();
    if (Invariants.startsFirst(service) && Step.label(service, "volumes").isEmpty()) {
      return 0;
    }
    return config.failureActionOrDefault() == FailureAction.CONTINUE
        ? Long.MAX_VALUE
        : config.parallelismOrZero();
  }

  private void drained(Step step, Service service, Task old) {
    if (service.spec().isReplicated()) {
      require(
          inPlaceOf(step.after(), service, old).findAny().isPresent()
              || step.before().isMovingAway(old),
          old,
          "by a drain, and has no successor");
      long attempts = service.spec().taskTemplateOrEmpty().restartOrDefault().maxAttemptsOrZero();
      facts.count(
          Seen.DRAINED_BEYOND_ATTEMPTS,
          attempts > 0
              && drains.merge(image(step.after(), old) + " " + old.slot(), 1, Integer::sum)
                  > attempts);
    }
  }

  private void require(boolean holds, Task old, String what) {
    world.invariants().require(holds, () -> "a healthy task stops " + what + ", " + old.id());
  }
}
