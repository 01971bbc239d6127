package dev.waggle.sim.agent;

import dev.waggle.agent.core.task.CheckSchedule;
import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.protocol.EarlyChecks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * A container's program, and the engine's health checks of it. Words in the image's name give
 * seconds after the start: {@code app-ready2} has a health check that passes from then on, with
 * {@code -sick20} it fails again, and with {@code -exit20} the program crashes. With {@code
 * -done20} it completes. With {@code -needsdb} the check fails while no service db runs.
 */
final class SimProgram {

  private final String image;
  private final CheckSchedule schedule;
  private final Optional<EarlyChecks> mode;
  private final List<CheckSchedule.Result> log = new ArrayList<>();
  private Health verdict;
  private Duration age = Duration.ZERO;
  private int streak;

  SimProgram(LocalTask task) {
    image = SimEngine.imageOf(task);
    CheckSchedule regular =
        task.assigned()
            .spec()
            .containerOrEmpty()
            .healthcheck()
            .map(CheckSchedule.DEFAULT::overriddenBy)
            .orElse(CheckSchedule.DEFAULT);
    Optional<EarlyChecks> allowed = task.assigned().earlyChecks();
    Optional<CheckSchedule> early =
        allowed.flatMap(checks -> regular.early(checks, CheckSchedule.ENGINE_START_INTERVAL));
    schedule = early.orElse(regular);
    mode = allowed.filter(_ -> early.isPresent());
    verdict = timeOf("ready").isPresent() ? Health.STARTING : Health.NONE;
  }

  Optional<Duration> timeOf(String word) {
    return Optional.of(image)
        .filter(name -> name.contains(word))
        .flatMap(
            name -> Pattern.compile("-" + word + "([0-9]+)").matcher(name).results().findFirst())
        .map(found -> Duration.ofSeconds(Long.parseLong(found.group(1))));
  }

  Health health() {
    return mode.map(checks -> schedule.judge(verdict, checks, log)).orElse(verdict);
  }

  Duration untilNextCheck() {
    if (!isInStartPeriod()) {
      return schedule.interval();
    }
    return schedule.startInterval().isZero()
        ? CheckSchedule.ENGINE_START_INTERVAL
        : schedule.startInterval();
  }

  /** Runs the next check. Returns whether the engine sends an event. */
  boolean check(BooleanSupplier dbRuns) {
    Health before = verdict;
    age = age.plus(untilNextCheck());
    boolean passed =
        hasBecome("ready")
            && !hasBecome("sick")
            && (!image.contains("-needsdb") || dbRuns.getAsBoolean());
    log.add(new CheckSchedule.Result(age, passed));
    if (log.size() > CheckSchedule.LOG_LENGTH) {
      log.removeFirst();
    }
    if (passed) {
      streak = 0;
      verdict = Health.HEALTHY;
    } else if (!isInStartPeriod() && ++streak >= schedule.retries()) {
      verdict = Health.UNHEALTHY;
    }
    return verdict != before;
  }

  private boolean hasBecome(String word) {
    return timeOf(word).filter(time -> time.compareTo(age) <= 0).isPresent();
  }

  private boolean isInStartPeriod() {
    return verdict == Health.STARTING && age.compareTo(schedule.startPeriod()) < 0;
  }
}
