package dev.waggle.agent.adapter.engine.host;

import dev.waggle.agent.adapter.engine.EngineFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parsed {@code /proc/PID/stat} of a process. Pid and start time together name a process for as
 * long as the machine runs.
 *
 * @param startTicks start time in clock ticks since the machine's start
 * @param ownTicks its processor time
 * @param reapedTicks the processor time of its reaped children
 */
public record ProcStat(
    long pid,
    char state,
    long parent,
    long session,
    long startTicks,
    long ownTicks,
    long reapedTicks) {
  /** The kernel counts in hundredths of a second, whatever its clock (proc(5)). */
  public static final long NANOS_OF_TICK = 10_000_000;

  private static final int STATE = 0;
  private static final int PARENT = 1;
  private static final int SESSION = 3;
  private static final int OWN = 11;
  private static final int REAPED = 13;
  private static final int START = 19;

  /** Parses the line of a {@code stat} file. Returns empty if it is malformed. */
  public static Optional<ProcStat> parse(String line) {
    int open = line.indexOf('(');
    int close = line.lastIndexOf(')'); // the name in between may hold anything
    if (open < 2 || close < open || close + 2 > line.length()) {
      return Optional.empty();
    }
    String[] rest = line.substring(close + 2).trim().split(" ");
    if (rest.length <= START) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new ProcStat(
              Long.parseLong(line.substring(0, open - 1)),
              rest[STATE].charAt(0),
              Long.parseLong(rest[PARENT]),
              Long.parseLong(rest[SESSION]),
              Long.parseLong(rest[START]),
              Long.parseLong(rest[OWN]) + Long.parseLong(rest[OWN + 1]),
              Long.parseLong(rest[REAPED]) + Long.parseLong(rest[REAPED + 1])));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  /** The process that has this pid now. */
  public static Optional<ProcStat> of(long pid) {
    return Proc.HOST.stat(pid);
  }

  public static List<ProcStat> all() {
    List<ProcStat> all = new ArrayList<>();
    try (Stream<Path> entries = Files.list(Proc.ROOT)) {
      entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> name.chars().allMatch(Character::isDigit))
          .forEach(name -> of(Long.parseLong(name)).ifPresent(all::add));
    } catch (IOException e) {
      throw EngineFailure.temporary("listing " + Proc.ROOT + ": " + e.getMessage(), e);
    }
    return all;
  }

  /** Whether this very process still runs; a zombie does not. */
  public boolean isAlive() {
    return of(pid).filter(now -> now.startTicks == startTicks && !now.isDead()).isPresent();
  }

  private boolean isDead() {
    return state == 'Z' || state == 'X';
  }
}
