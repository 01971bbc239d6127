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
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges a process's stdout and stderr by time. For {@code --tail} the files are read twice, first
 * to count the lines. That is affordable because they hold 40 MB at most.
 */
final class ProcessOutput implements TaskOutput {
  private static final int PARTS_PER_READ = 512;
  private static final Duration POLL = Duration.ofSeconds(1);

  /** A rotation restarts the line count. Limited, because a busy task may rotate every time. */
  private static final int MAX_RECOUNTS = 3;

  private final TaskDirectory directory;
  private final LogSelection selection;
  private final BooleanSupplier hasEnded;
  private final List<OutputFile> files = new ArrayList<>();

  /** For each stream that is in the middle of a line: whether that line is selected. */
  private final Map<OutputFile, Boolean> partialLines = new HashMap<>();

  /** Bytes left to read unless following. A task may write faster than the client reads. */
  private final Map<OutputFile, Long> bytesLeft = new HashMap<>();

  private final Map<Path, Long> lengths = new HashMap<>();
  private List<Long> rotatedStamps = List.of();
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
    rotatedStamps = stampRotated();
    rewind();
  }

  /** Returns the times and sizes of the rotated files, to detect another rotation. */
  private List<Long> stampRotated() {
    return Stream.of(false, true)
        .map(stderr -> OutputFile.rotated(directory.outputFile(stderr)).toFile())
        .flatMap(file -> Stream.of(file.lastModified(), file.length()))
        .toList();
  }

  private void rewind() {
    files.clear();
    partialLines.clear();
    bytesLeft.clear();
    for (boolean stderr : List.of(false, true)) {
      if (stderr ? selection.stderr() : selection.stdout()) {
        Path log = directory.outputFile(stderr);
        OutputFile file = new OutputFile(log, stderr);
        files.add(file);
        long length =
            lengths.computeIfAbsent(
                log, it -> it.toFile().length() + OutputFile.rotated(it).toFile().length());
        bytesLeft.put(file, selection.follow() && !counting ? Long.MAX_VALUE : length);
      }
    }
  }

  @Override
  public ReadResult read(Sink sink) throws IOException {
    Set<OutputFile> drained = new HashSet<>();
    for (int parts = 0; parts < PARTS_PER_READ; parts++) {
      OutputFile next = earliest(drained);
      if (next == null) {
        return parts > 0 ? ReadResult.DATA : onEndOfData();
      }
      long nanos = next.nanos();
      Boolean lineSelected = partialLines.remove(next);
      boolean selected = lineSelected == null ? beginLine(nanos) : lineSelected;
      ByteBuffer part = next.nextPart();
      bytesLeft.merge(next, (long) -part.remaining(), Long::sum);
      if (part.get(part.limit() - 1) != '\n') {
        partialLines.put(next, selected);
      }
      if (selected) {
        sink.write(next.isStderr(), nanos, "", part);
      }
    }
    return ReadResult.DATA;
  }

  private boolean beginLine(long nanos) {
    toSkip += counting ? 1 : -1;
    return !counting && toSkip < 0 && nanos >= selection.sinceNanos();
  }

  private @Nullable OutputFile earliest(Set<OutputFile> drained) throws IOException {
    OutputFile first = null;
    for (OutputFile file : files) {
      if (bytesLeft.getOrDefault(file, 0L) > 0 && !drained.contains(file)) {
        if (!file.hasPart()) {
          drained.add(file);
        } else if (first == null || file.nanos() < first.nanos()) {
          first = file;
        }
      }
    }
    return first;
  }

  private ReadResult onEndOfData() throws IOException {
    if (counting) {
      counting = false;
      toSkip = Math.max(0, toSkip);
      close();
      rewind();
      earliest(new HashSet<>()); // opens the files, so that a rotation cannot drop their lines
      if (!rotatedStamps.equals(stampRotated()) && ++recounts <= MAX_RECOUNTS) {
        close();
        begin();
      }
      return ReadResult.DATA;
    }
    if (ended || !selection.follow()) {
      return ReadResult.ENDED;
    }
    toSkip = 0;
    if (System.nanoTime() - checkedNanos > POLL.toNanos()) {
      checkedNanos = System.nanoTime();
      ended = hasEnded.getAsBoolean(); // one more read gets the final output
    }
    return ReadResult.IDLE;
  }

  @Override
  public void close() throws IOException {
    for (OutputFile file : files) {
      file.close();
    }
  }
}
