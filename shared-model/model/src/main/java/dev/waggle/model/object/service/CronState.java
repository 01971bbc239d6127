package dev.waggle.model.object.service;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.policy.Schedule;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The progress of a cron job's schedule.
 *
 * @param countedTo all scheduled times up to this one are handled, so no leader repeats them
 * @param next the next scheduled time
 * @param past the last finished, skipped or missed runs, oldest first. The last success stays
 * @param clockWasWrongAt when {@code countedTo} was found far ahead of the clock, and set back
 * @param suspended the schedule that the job had before it became {@code manual}
 */
@RecordBuilder
public record CronState(
    Instant countedTo,
    Optional<Instant> next,
    Optional<Run> run,
    List<Past> past,
    Optional<Instant> clockWasWrongAt,
    Optional<Schedule> suspended,
    Optional<Verification> verification)
    implements CronStateBuilder.With {
  private static final int MAX_PAST_RUNS = 10;

  public CronState {
    past = Copies.of(past);
  }

  public static CronState of(Instant countedTo, Optional<Run> run, List<Past> past) {
    return CronStateBuilder.builder().countedTo(countedTo).run(run).past(past).build();
  }

  /**
   * The run in progress.
   *
   * @param awaited whether a client forced the run, and may be waiting for its end
   * @param nodes the nodes that a global job runs on
   * @param restored whether it comes from a backup; it may have ended since, so it gets no new task
   */
  @RecordBuilder
  public record Run(Instant due, boolean awaited, List<NodeId> nodes, boolean restored)
      implements CronStateRunBuilder.With {
    public Run {
      nodes = Copies.of(nodes);
    }
  }

  /** A past run. {@code why} explains the result, or is empty. */
  public record Past(Instant due, Instant endedAt, Result result, String why) {
    public boolean tookPlace() {
      return result != Result.SKIPPED && result != Result.MISSED;
    }

    public String text(Schedule schedule) {
      boolean ran = result == Result.COMPLETED || result == Result.FAILED;
      return FrozenText.RUN.text(schedule.show(due))
          + (ran ? " " : " was ")
          + result.apiName()
          + (why.isEmpty() ? "" : ": " + why);
    }
  }

  /** The outcome of a scheduled run. */
  public enum Result implements ApiNamed {
    COMPLETED,
    FAILED,
    REPLACED,
    SKIPPED,
    MISSED
  }

  public CronState plus(Past newest) {
    List<Past> all = Stream.concat(past.stream(), Stream.of(newest)).toList();
    int success = all.stream().map(Past::result).toList().lastIndexOf(Result.COMPLETED);
    return withPast(
        IntStream.range(0, all.size())
            .filter(index -> index == success || index >= all.size() - MAX_PAST_RUNS)
            .mapToObj(all::get)
            .toList());
  }

  /** When the last kept run with this result ended. */
  public Optional<Instant> lastEnd(Result result) {
    return last(result).map(Past::endedAt);
  }

  public Optional<Past> last(Result result) {
    return past.stream().filter(one -> one.result() == result).reduce((_, newer) -> newer);
  }

  public Optional<Past> last() {
    return past.stream().reduce((_, newer) -> newer);
  }

  /** Counts the kept runs since the last one that completed. */
  public long unsuccessfulRuns() {
    return past.size()
        - 1L
        - past.stream().map(Past::result).toList().lastIndexOf(Result.COMPLETED);
  }

  /** The last run if it was skipped, missed or replaced, unless a client has forced one since. */
  public Optional<Past> lostRun() {
    if (run.filter(Run::awaited).isPresent()) {
      return Optional.empty();
    }
    return last()
        .filter(last -> last.result() != Result.COMPLETED && last.result() != Result.FAILED);
  }
}
