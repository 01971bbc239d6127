package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Flow;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges a process's stdout and stderr by time. For {@code --tail} the files are read twice, first
 * to count the lines. That is affordable because they hold 40 MB at most.
 */
final class ProcessOutput implements TaskOutput {
  private static final int PARTS_AT_ONCE = 512;
  private static final Duration POLL = Duration.ofSeconds(1);

  /** A rotation restarts the line count. Limited, because a busy task may rotate every time. */
  private static final int MAX_RECOUNTS = 3;

  private final TaskDirectory directory;
  private final LogSelection selection;
  private final BooleanSupplier hasEnded;
  private final List<OutputFile> files = new ArrayList<>();

  /** For each stream that is in the middle of a line: whether that line is selected. */
  private final Map<OutputFile, Boolean> begun = new HashMap<>();

  /** Bytes left to read unless following. A task may write faster than the client reads. */
  private final Map<OutputFile, Long> left = new HashMap<>();

  private final Map<Path, Long> lengths = new HashMap<>();
  private List<Long> counted = List.of();
  private int recounts;
  private boolean counting;
  private long toSkip;
  private boolean ended;
  private long checkedNanos = System.nanoTime();

  ProcessOutput(TaskDirectory directory, LogSelection selection, BooleanSupplier hasEnded) {
    this.directory = directory;
    this.selection = selection;
    this.hasEnded = hasEnded;
    begin();
  }

  private void begin() {
    counting = selection.tail() >= 0;
    toSkip = counting ? -selection.tail() : 0;
    lengths.clear();
    counted = olderFiles();
    rewind();
  }

  /** Returns the times and sizes of the rotated files, to detect another rotation. */
  private List<Long> olderFiles() {
    return Stream.of(false, true)
        .map(stderr -> OutputFile.older(directory.outputFile(stderr)).toFile())
        .flatMap(file -> Stream.of(file.lastModified(), file.length()))
        .toList();
  }

  private void rewind() {
    files.clear();
    begun.clear();
    left.clear();
    for (boolean stderr : List.of(false, true)) {
      if (stderr ? selection.stderr() : selection.stdout()) {
        Path log = directory.outputFile(stderr);
        OutputFile file = new OutputFile(log, stderr);
        files.add(file);
        long length =
            lengths.computeIfAbsent(
                log, it -> it.toFile().length() + OutputFile.older(it).toFile().length());
        left.put(file, selection.follow() && !counting ? Long.MAX_VALUE : length);
      }
    }
  }

  @Override
  public Flow read(Sink sink) throws IOException {
    Set<OutputFile> dry = new HashSet<>();
    for (int parts = 0; parts < PARTS_AT_ONCE; parts++) {
      OutputFile next = earliest(dry);
      if (next == null) {
        return parts > 0 ? Flow.MOVED : atTheEnd();
      }
      long nanos = next.nanos();
      Boolean known = begun.remove(next);
      boolean wanted = known == null ? beginLine(nanos) : known;
      ByteBuffer part = next.take();
      left.merge(next, (long) -part.remaining(), Long::sum);
      if (part.get(part.limit() - 1) != '\n') {
        begun.put(next, wanted);
      }
      if (wanted) {
        sink.part(next.isStderr(), nanos, "", part);
      }
    }
    return Flow.MOVED;
  }

  private boolean beginLine(long nanos) {
    toSkip += counting ? 1 : -1;
    return !counting && toSkip < 0 && nanos >= selection.sinceNanos();
  }

  private @Nullable OutputFile earliest(Set<OutputFile> dry) throws IOException {
    OutputFile first = null;
    for (OutputFile file : files) {
      if (left.getOrDefault(file, 0L) > 0 && !dry.contains(file)) {
        if (!file.hasPart()) {
          dry.add(file);
        } else if (first == null || file.nanos() < first.nanos()) {
          first = file;
        }
      }
    }
    return first;
  }

  private Flow atTheEnd() throws IOException {
    if (counting) {
      counting = false;
      toSkip = Math.max(0, toSkip);
      close();
      rewind();
      earliest(new HashSet<>()); // opens the files, so that a rotation cannot drop their lines
      if (!counted.equals(olderFiles()) && ++recounts <= MAX_RECOUNTS) {
        close();
        begin();
      }
      return Flow.MOVED;
    }
    if (ended || !selection.follow()) {
      return Flow.ENDED;
    }
    toSkip = 0;
    if (System.nanoTime() - checkedNanos > POLL.toNanos()) {
      checkedNanos = System.nanoTime();
      ended = hasEnded.getAsBoolean(); // one more read gets the final output
    }
    return Flow.IDLE;
  }

  @Override
  public void close() throws IOException {
    for (OutputFile file : files) {
      file.close();
    }
  }
}
