package dev.waggle.sim.check;

import static dev.waggle.sim.check.ReleaseFacts.image;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.agent.Flaw;
import dev.waggle.sim.check.ReleaseFacts.Container;
import dev.waggle.sim.check.ReleaseFacts.Seen;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks which release the jobs of a stack run, and when its migration starts and stops. */
public final class JobChecks implements PolicyCheck {
  public static final String MIGRATION = "shop_migrate";
  public static final long TIMEOUT_SECONDS = 80;

  private final Simulation world;
  private final ReleaseFacts facts;

  /** When each image came with a deploy whose migration it must wait for. */
  private final Map<String, Long> awaitsMigration = new HashMap<>();

  private final Set<String> known = new HashSet<>();
  private long deployedRun = -1;
  private int failures;

  public JobChecks(Simulation world, ReleaseFacts facts) {
    this.world = world;
    this.facts = facts;
  }

  @Override
  public void applied(Step step) {
    step.after()
        .serviceNamed(MIGRATION)
        .ifPresent(migration -> {
          noteDeploy(step, migration);
          checkMigration(step, migration);
        });
    for (Task task : step.assigned()) {
      String image = image(step.after(), task);
      require(
          !awaitsMigration.containsKey(image)
              || facts.started(MIGRATION).stream()
                  .anyMatch(one -> one.since() >= awaitsMigration.get(image) && one.hasCompleted()),
          "a release starts without its migration: " + image);
    }
    step.put(Service.class).stream()
        .filter(service -> service.spec().isJob())
        .forEach(job -> checkUnstarted(step, job));
  }

  private void noteDeploy(Step step, Service migration) {
    boolean isDeploy =
        !step.put(StackRevision.class).isEmpty() && !known.contains(image(migration.spec()));
    if (isDeploy) {
      deployedRun = Operator.iteration(migration);
      failures = 0;
    }
    for (Service service : step.put(Service.class)) {
      if (known.add(image(service.spec()))
          && isDeploy
          && Step.label(service, "depends-on").contains("migrate")) {
        awaitsMigration.put(image(service.spec()), world.now());
      }
    }
  }

  private void checkMigration(Step step, Service migration) {
    Predicate<Task> isOwn = task -> task.serviceId().equals(Optional.of(migration.id()));
    Predicate<Task> isDeployed =
        isOwn.and(task -> task.jobIteration().orElseThrow().index() == deployedRun);
    require(
        failures < Rollout.ATTEMPTS || step.assigned().stream().noneMatch(isDeployed),
        "a migration goes on after its deploy has failed");
    failures +=
        step.became(
                isDeployed.and(task ->
                    task.state() == TaskState.FAILED
                        && Flaw.of(image(step.after(), task)).crashes()))
            .size();
    facts.count(Seen.MIGRATION_GAVE_UP, failures == Rollout.ATTEMPTS);
    for (Task task :
        step.became(
            isOwn.and(one -> one.state() == TaskState.RUNNING && !DesiredState.isWanted(one)))) {
      require(
          !facts.serves(task)
              || step.isLost(task)
              || step.isDrained(task)
              || step.before().tasks().get(task.id()).filter(Step::serves).isEmpty(),
          "a migration is stopped half-way: " + task.id());
    }
    facts.count(
        Seen.MIGRATION_AWAITED,
        step.changesSpecOf(migration) && !facts.running(MIGRATION).isEmpty());
  }

  private void checkUnstarted(Step step, Service job) {
    String live = image(job.previousSpecServes() ? job.previousSpec().orElseThrow() : job.spec());
    require(
        unstarted(step.after(), job).allMatch(live::equals),
        "a run that has not started does not follow " + live);
    facts.count(
        Seen.UNSTARTED_RUN_FOLLOWED,
        job.cron().isPresent() && !unstarted(step.before(), job).allMatch(live::equals));
  }

  private static Stream<String> unstarted(ClusterState state, Service job) {
    return state.tasksOf(job.id()).stream()
        .filter(task -> Invariants.wanted(task) && task.nodeId().isEmpty())
        .map(task -> image(state, task));
  }

  @Override
  public void started(SimHost host, TaskId task) {
    require(facts.running(MIGRATION).size() <= 1, "two migrations run at once");
  }

  @Override
  public void poll(SimManager leader) {
    for (Service job : leader.state().services()) {
      if (!Step.label(job, "timeout").isEmpty()) {
        for (Container one : facts.running(job.name())) {
          long left =
              one.task().bookkeeping().statusAppliedAtMillis()
                  + TIMEOUT_SECONDS * 1_000
                  - leader.context().clusterMillis();
          require(left > -REACTS_WITHIN, "a run outlasts its timeout: " + one);
          facts.count(Seen.RUN_TIMED_OUT, left < PolicyChecks.POLL);
        }
      }
    }
  }

  private void require(boolean holds, String what) {
    world.invariants().require(holds, what);
  }
}
