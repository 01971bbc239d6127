package dev.waggle.cli.stack.rollout;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.task.CheckOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Follows a rollout to its end, with a line for each change of a service's state. */
public record RolloutFollower(StackApi api, Terminal terminal, Consumer<String> progress) {
  private static final int LOG_LINES = 20;

  /** A Java exception with its causes has hundreds of frames. */
  private static final int READ_LINES = 2_000;

  private static final int LONGEST_LINE = 1_000;
  private static final int MAX_LOGS = 3;

  /** Most waits end by themselves, so advice comes only after this time. */
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  /** What a node may need beyond a grace period, to drain a task and to report its end. */
  private static final Duration STOP_MARGIN = Duration.ofSeconds(10);

  private record TaskAnswer(Status status) {
    record Status(Optional<String> err) {}
  }

  /**
   * @param isFresh whether the revision was still rolling out when the command began
   * @param started the services that the command has started or restarted
   */
  public int follow(String stack, long revision, boolean isFresh, List<String> started) {
    Map<String, String> lastLines = new HashMap<>();
    List<StackStatus.Part> pending = List.of();
    List<Note> warnings = List.of();
    Set<String> advised = new HashSet<>();
    long began = System.nanoTime();
    do {
      StackStatus current =
          api.status(stack, revision)
              .orElseThrow(
                  () -> new Failure(Exit.UNKNOWN, "somebody has removed the stack " + stack));
      if (current.revision() > revision) {
        throw superseded(stack, revision, "revision " + current.revision());
      }
      if (current.revision() < revision) {
        continue; // a former leader has answered
      }
      for (StackStatus.Part part : current.services()) {
        if (!part.has(Reason.EXCUSED)
            && !line(part).equals(lastLines.put(part.name(), line(part)))) {
          progress.accept("  " + line(part));
        }
      }
      warnings = current.warnings();
      if (current.verdictOrState() != Rollout.PROGRESSING) {
        boolean failed = current.verdictOrState() == Rollout.FAILED;
        terminal.printErr(failed ? warnings : warningsOnceStopped(current));
        return failed ? reportFailure(current) : reportSuccess(current, isFresh, started);
      }
      pending = parts(current, Rollout.PROGRESSING);
      api.sayStillWaiting(
          pending.isEmpty()
              ? Stream.of("the new tasks must stay up")
              : pending.stream().map(RolloutFollower::line));
      if (System.nanoTime() - began > PATIENCE.toNanos()) {
        adviceWhileWaiting(stack, pending).filter(advised::add).forEach(progress);
      }
      if (!pending.isEmpty() && pending.stream().allMatch(part -> part.has(Reason.RUNS_AGAIN))) {
        terminal.printErr(warnings);
        return reportSuccess(current, isFresh, started);
      }
    } while (api.awaitNextPoll());
    terminal.printErr(warnings);
    pending.forEach(part -> terminal.printErr(line(part)));
    adviceWhileWaiting(stack, pending).forEach(terminal::printErr);
    throw new Failure(
        Exit.UNKNOWN,
        "timed out, and revision " + revision + " still rolls out: see waggle stack ps " + stack);
  }

  /** Waits a little for old tasks, to warn if one is killed. The verdict stays what it is. */
  private List<Note> warningsOnceStopped(StackStatus converged) {
    long end = System.nanoTime() + StackStatus.MAX_AWAITED_GRACE.plus(STOP_MARGIN).toNanos();
    StackStatus last = converged;
    while (last.stopping() && System.nanoTime() - end < 0 && api.awaitNextPoll()) {
      StackStatus next = api.tryStatus(converged.stack()).orElse(null);
      if (next == null || next.revision() != converged.revision()) {
        break;
      }
      last = next;
    }
    return last.warnings();
  }

  private int reportSuccess(StackStatus current, boolean isFresh, List<String> started) {
    progress.accept(
        "Revision " + current.revision() + " of " + current.stack() + " has converged.");
    return new SiteFollower(api, terminal, progress)
        .follow(current.stack(), current.revision(), isFresh, started);
  }

  private static Failure superseded(String stack, long revision, String by) {
    return new Failure(
        Exit.UNKNOWN,
        "revision %s was overtaken by %s: see waggle stack history %s"
            .formatted(revision, by, stack));
  }

  private int reportFailure(StackStatus current) {
    List<StackStatus.Part> failed = parts(current, Rollout.FAILED);
    for (StackStatus.Part part : failed) {
      // Somebody else changed the service. Not FAILED, or the rollback would undo that.
      if (part.has(Reason.OVERTAKEN)) {
        throw superseded(current.stack(), current.revision(), "a change of " + part.name());
      }
    }
    printFailures(
        current.stack(),
        current.services().stream().filter(part -> !part.has(Reason.EXCUSED)).toList());
    return Exit.FAILED;
  }

  public void printFailures(String stack, List<StackStatus.Part> parts) {
    List<StackStatus.Part> failed =
        parts.stream().filter(part -> part.state() == Rollout.FAILED).toList();
    failed.stream()
        .filter(part -> part.failedTask().filter(id -> id.matches(StackApi.PATH_SAFE)).isPresent())
        .limit(MAX_LOGS)
        .forEach(this::printLog);
    failed.forEach(part -> terminal.printErr(part.name() + " has failed: " + part.text()));
    advice(stack, parts).forEach(terminal::printErr);
  }

  private static Stream<String> adviceWhileWaiting(String stack, List<StackStatus.Part> pending) {
    return pending.stream().flatMap(part -> RolloutAdvice.whileWaiting(stack, part).stream());
  }

  private static Stream<String> advice(String stack, List<StackStatus.Part> parts) {
    return parts.stream()
        .filter(part -> part.state() != Rollout.CONVERGED)
        .flatMap(part -> RolloutAdvice.of(stack, part).stream());
  }

  /** The stack's status lacks the output, because viewers read it. */
  private void printCheckOutput(StackStatus.Part part) {
    api.tryGet("/tasks/" + part.failedTask().orElseThrow())
        .flatMap(json -> EngineJson.api().fromJson(json, TaskAnswer.class).status().err())
        .map(CheckOutput::of)
        .filter(output -> !output.isEmpty())
        .ifPresent(output -> terminal.print("  " + part.name() + " health check | " + output));
  }

  private void printLog(StackStatus.Part part) {
    String last = part.failedTask().orElseThrow();
    List<String> first =
        part.firstFailedTask()
            .filter(id -> !id.equals(last) && id.matches(StackApi.PATH_SAFE))
            .map(this::excerpt)
            .orElse(List.of());
    List<String> lines = excerpt(last);
    // The first attempt may have the cause, or have failed only because it came too early.
    boolean differ = !first.isEmpty() && !withoutDigits(first).equals(withoutDigits(lines));
    if (differ) {
      print(part.name() + " (first attempt)", first);
    }
    print(part.name(), lines);
    if (part.has(Reason.UNHEALTHY)) {
      printCheckOutput(part);
    }
  }

  /** Some languages put the message before the frames, and others after them. */
  private List<String> excerpt(String task) {
    List<String> lines =
        StackFrames.fold(
            api.tryLog("/tasks/" + task + "/logs?stdout=1&stderr=1&tail=" + READ_LINES));
    int hidden = lines.size() - 2 * LOG_LINES;
    if (hidden <= 1) {
      return lines;
    }
    List<String> ends = new ArrayList<>(lines.subList(0, LOG_LINES));
    ends.add("[" + hidden + " more lines]");
    ends.addAll(lines.subList(LOG_LINES + hidden, lines.size()));
    return ends;
  }

  /** Times and process ids differ in each attempt. */
  private static List<String> withoutDigits(List<String> lines) {
    return lines.stream().map(line -> line.replaceAll("\\d+", "")).toList();
  }

  private void print(String source, List<String> lines) {
    lines.forEach(
        text -> terminal.print("  " + source + " | " + Printable.cut(text, LONGEST_LINE)));
  }

  private static List<StackStatus.Part> parts(StackStatus status, Rollout state) {
    return status.services().stream()
        .filter(part -> part.state() == state && !part.has(Reason.EXCUSED))
        .toList();
  }

  public static String line(StackStatus.Part part) {
    if (part.has(Reason.STOPPED)) {
      return part.name() + " " + part.text();
    }
    boolean hasDetail = part.state() != Rollout.FAILED && !part.text().isEmpty();
    return "%s %s/%s %s"
        .formatted(
            part.name(),
            part.ready(),
            part.wanted(),
            hasDetail ? part.text() : part.state().apiName());
  }
}
