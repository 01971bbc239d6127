package dev.waggle.sim.check;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.sim.agent.Flaw;
import dev.waggle.sim.agent.SimContainers;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What the containers of a stack really do, and which situations have occurred. */
public final class ReleaseFacts implements PolicyCheck {
  private final Simulation world;
  private final Set<Seen> seen = EnumSet.noneOf(Seen.class);
  private final Map<TaskId, Container> prepared = new HashMap<>();
  private final Map<String, List<Container>> started = new HashMap<>();
  private final Set<SimContainers.Slot> exposed = new HashSet<>();
  private final Map<ServiceId, Map<Long, Integer>> failures = new HashMap<>();

  /** Situations that must each occur in some run, or their invariants are untested. */
  public enum Seen {
    STOPPED_FOR_PULLED_IMAGE,
    SERVED_BESIDE_MISSING_IMAGE,
    STOPPED_FOR_LATE_CRASH,
    SERVED_BESIDE_LATE_CRASH,
    GREEN,
    DEPLOY_REFUSED,
    LOGIN_BESIDE_EXPIRED_SECRET,
    ROLLED_BACK,
    ROLLED_BACK_PAST_BAD_RELEASE,
    DISPLACED_IMAGE_SPARED,
    SPREAD_KEPT,
    UNSTARTED_RUN_FOLLOWED,
    RUN_TIMED_OUT,
    RUN_ALERTED,
    MIGRATION_GAVE_UP,
    MIGRATION_AWAITED,
    OLD_RELEASE_WHOLE,
    OLD_RELEASE_GREW,
    OLD_RELEASE_RAN_CRON,
    DRAINED_BEYOND_ATTEMPTS,
    PROFILE_SPARED
  }

  /**
   * @param task the task as it was assigned
   */
  public record Container(Task task, String service, String image, SimHost host, long since) {
    public boolean runs() {
      return host.containers().runs(task.id());
    }

    public boolean works() {
      return Flaw.of(image).works();
    }

    public boolean hasCompleted() {
      return host.engine().hasCompleted(task.id());
    }

    @Override
    public String toString() {
      return "%s.%d %s on %s".formatted(service, task.slot(), image, host);
    }
  }

  public ReleaseFacts(Simulation world) {
    this.world = world;
  }

  @Override
  public void applied(Step step) {
    for (Task task : step.assigned()) {
      prepared.put(
          task.id(),
          new Container(
              task,
              step.serviceOf(task).orElseThrow().name(),
              image(step.after(), task),
              task.nodeId().flatMap(world::hostOf).orElseThrow(),
              0));
    }
    for (Task task : step.failed()) {
      step.serviceOf(task)
          .filter(_ -> Flaw.of(image(step.after(), task)).works())
          .ifPresent(service -> failuresBySlot(service).merge(task.slot(), 1, Integer::sum));
    }
    noteExposed(step);
    if (Seeds.isReplay()) {
      trace(step);
    }
  }

  /**
   * Notes the slots that go to a new release without an update stopping a healthy task: those that
   * did not serve when it began, and those whose old task is lost while the new one is monitored.
   */
  private void noteExposed(Step step) {
    for (Task task : step.put(Task.class)) {
      Service service = step.serviceOf(task).filter(one -> one.spec().isReplicated()).orElse(null);
      if (service == null) {
        continue;
      }
      List<Task> before = Step.beside(step.before(), task);
      boolean works = Flaw.of(image(step.after(), task)).works();
      Optional<Task> was = step.before().tasks().get(task.id());
      long begun =
          service.bookkeeping().updateRun().map(run -> run.begunAtMillis().orElse(-1)).orElse(-1L);
      boolean ends =
          works && was.filter(Invariants::wanted).isPresent() && !Invariants.wanted(task);
      boolean wasIdle =
          ends
              ? !task.status().isConfirmedRunning()
                  && task.bookkeeping().createdAtMillis() <= begun
                  && !was.get().status().isConfirmedRunning()
              : was.isEmpty() && before.isEmpty() && begun == step.now();
      if (wasIdle
          || (ends
              && before.stream()
                  .anyMatch(other ->
                      other.nodeId().isPresent()
                          && other.bookkeeping().monitorPeriod().isPresent()))) {
        if (Stream.concat(Stream.of(task), Step.beside(step.after(), task).stream())
            .anyMatch(one -> !Flaw.of(image(step.after(), one)).works())) {
          exposed.add(HarmChecks.slotOf(service, task));
        }
      }
    }
  }

  public long exposedSlots(Service service) {
    return exposed.stream().filter(slot -> slot.service().equals(service.id())).count();
  }

  private void trace(Step step) {
    for (Task task : step.put(Task.class)) {
      world
          .trace()
          .line(
              "task",
              "%.8s %d %s on %s: %s, desired %s %s"
                  .formatted(
                      task.key(),
                      task.slot(),
                      image(step.after(), task),
                      task.nodeId().flatMap(world::hostOf).map(SimHost::name).orElse("no node"),
                      task.state(),
                      task.desiredState(),
                      task.status().err().orElse("")));
    }
    for (Service service : step.put(Service.class)) {
      world
          .trace()
          .line(
              "service",
              image(service.spec())
                  + " x"
                  + service.spec().replicas()
                  + " "
                  + service
                      .spec()
                      .updateConfig()
                      .map(config ->
                          config.orderOrDefault()
                              + " "
                              + config.parallelismOrZero()
                              + " "
                              + config.failureActionOrDefault()
                              + " ")
                      .orElse("")
                  + service
                      .updateStatus()
                      .map(status -> status.state() + " " + status.message())
                      .orElse(""));
    }
  }

  @Override
  public void started(SimHost host, TaskId id) {
    Container made = prepared.get(id);
    started(made.service())
        .add(new Container(made.task(), made.service(), made.image(), host, world.now()));
  }

  /** Returns all containers that the service has ever started, oldest first. */
  public List<Container> started(String service) {
    return started.computeIfAbsent(service, _ -> new ArrayList<>());
  }

  /** Returns the containers that run, and were not told to stop. */
  public List<Container> running(String service) {
    return started(service).stream()
        .filter(Container::runs)
        .filter(one ->
            world
                .invariants()
                .newest()
                .tasks()
                .get(one.task().id())
                .filter(Invariants::wanted)
                .isPresent())
        .toList();
  }

  /** Returns how many slots have a running container of a release that works. */
  public long serving(String service) {
    return running(service).stream()
        .filter(Container::works)
        .map(one -> world.invariants().taskSlotOf(one.task()))
        .distinct()
        .count();
  }

  boolean serves(Task task) {
    return Optional.ofNullable(prepared.get(task.id()))
        .filter(one -> one.runs() && one.works())
        .isPresent();
  }

  public static String image(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().containerOrEmpty().imageOrEmpty();
  }

  static String image(ClusterState state, Task task) {
    return state.templateOf(task).containerOrEmpty().imageOrEmpty();
  }

  public void count(Seen what, boolean happened) {
    if (happened) {
      seen.add(what);
    }
  }

  public Set<Seen> seen() {
    return seen;
  }

  /** Returns how often the tasks of good releases have failed in each slot of the service. */
  public Map<Long, Integer> failuresBySlot(Service service) {
    return failures.computeIfAbsent(service.id(), _ -> new HashMap<>());
  }
}
