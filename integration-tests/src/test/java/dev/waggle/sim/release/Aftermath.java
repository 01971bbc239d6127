package dev.waggle.sim.release;

import static dev.waggle.sim.check.ReleaseFacts.image;

import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.model.object.Service;
import dev.waggle.model.usage.Use;
import dev.waggle.sim.agent.Flaw;
import dev.waggle.sim.check.HarmChecks;
import dev.waggle.sim.check.JobChecks;
import dev.waggle.sim.check.ReleaseFacts;
import dev.waggle.sim.check.ReleaseFacts.Container;
import dev.waggle.sim.check.ReleaseFacts.Seen;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Simulation;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** What must come true by itself once the faults are over, however the last releases have ended. */
record Aftermath(Simulation world, ReleaseFacts facts) {
  /** Enough for a slow stop, a slow migration and a chain of three updates. */
  private static final long WITHIN = 600_000;

  /** The slots that no bad release may take have a container that works. */
  void requireWhole() {
    for (String name : Shop.SERVERS) {
      await(name + " is not whole", () -> isWhole(service(name)));
      facts.count(Seen.OLD_RELEASE_WHOLE, hasFailedRelease(name) && facts.serving(name) > 0);
    }
  }

  private boolean isWhole(Service service) {
    return facts.serving(service.name()) + exhaustedSlots(service) + facts.exposedSlots(service)
        >= HarmChecks.safeSlots(service);
  }

  /** Counts the slots in which a good release has really failed more often than it may. */
  private long exhaustedSlots(Service service) {
    long attempts = service.spec().taskTemplateOrEmpty().restartOrDefault().maxAttemptsOrZero();
    return attempts == 0
        ? 0
        : facts.failuresBySlot(service).values().stream().filter(count -> count > attempts).count();
  }

  /** More load brings web another container that works. */
  void requireGrowth(boolean rolledBack) {
    Service web = service(Shop.WEB);
    long before = facts.serving(Shop.WEB);
    long replicas = web.spec().replicas();
    // After a rollback by command the user wants no more tasks of the release that they left.
    boolean isRejected = rolledBack && web.isUpdatePaused() && web.lastGood().isEmpty();
    if (!isRejected
        && replicas < Shop.MAX_WEB
        && HarmChecks.safeSlots(web) > facts.exposedSlots(web)) {
      world.load().set(web.id(), Use.of(2 * Shop.MAX_WEB * Shop.TASK_NANO_CPUS, 0));
      await(
          "web does not grow",
          () ->
              facts.serving(Shop.WEB) > before
                  || (service(Shop.WEB).spec().replicas() > replicas
                      && isWhole(service(Shop.WEB))));
      facts.count(Seen.OLD_RELEASE_GREW, hasFailedRelease(Shop.WEB));
    }
  }

  /** The cron job completes a run that began after {@code since}, or cannot and says so. */
  void requireCronRun(long since) {
    await(
        "the cron job neither runs nor says why",
        () -> hasRun(since) || (cannotRun() && isAlerted()));
    facts.count(Seen.RUN_ALERTED, !hasRun(since));
    facts.count(Seen.OLD_RELEASE_RAN_CRON, hasRun(since) && hasFailedRelease(JobChecks.MIGRATION));
  }

  private boolean hasRun(long since) {
    return facts.started(Shop.REPORT).stream()
        .anyMatch(one -> one.since() >= since && one.hasCompleted());
  }

  private boolean cannotRun() {
    Service job = service(Shop.REPORT);
    return !Flaw.of(image(job.previousSpecServes() ? job.previousSpec().orElseThrow() : job.spec()))
            .works()
        || facts.serving(Shop.DB) == 0
        || !facts.running(Shop.REPORT).stream().allMatch(Container::works);
  }

  private boolean isAlerted() {
    return new SwarmHealth(world.state(), RuntimeFacts.NONE)
        .service(Shop.REPORT)
        .health()
        .isProblem();
  }

  /** The newest revision turns green, and all its replicas run. */
  void requireConverged() {
    await(
        "a good deploy does not converge",
        () ->
            world.state().revisionsOf(Shop.NAME).getFirst().hasConverged()
                && Shop.SERVERS.stream()
                    .allMatch(name -> facts.serving(name) == service(name).spec().replicas())
                && facts.serving(Shop.PROXY) == world.hosts().size());
  }

  /** Returns the most containers that the worker has on one host; empty unless all serve. */
  Optional<Long> crowding() {
    return facts.running(Shop.WORKER).stream()
        .collect(Collectors.groupingBy(Container::host, Collectors.counting()))
        .values()
        .stream()
        .max(Long::compare)
        .filter(_ -> facts.serving(Shop.WORKER) == world.hosts().size());
  }

  private boolean hasFailedRelease(String name) {
    Service service = service(name);
    return !Flaw.of(image(service.spec())).works() || service.isUpdatePaused();
  }

  private Service service(String name) {
    return Operator.service(world.state(), name);
  }

  void await(String otherwise, BooleanSupplier condition) {
    world.invariants().require(world.passUntil(WITHIN, condition), otherwise);
  }
}
