package dev.waggle.sim.world;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The simulation's log, one line per event: virtual milliseconds, machine and text. Equal for equal
 * seeds. The last lines are kept for the message of a failure; when one seed is replayed, all of
 * them go to a file under {@code target/sim}.
 */
public final class Trace {
  private static final int KEPT = 60;
  private static final AtomicInteger WORLDS = new AtomicInteger();

  private final Deque<String> last = new ArrayDeque<>();
  private final EventQueue clock;
  private final Optional<PrintWriter> file;
  private long lines;
  private long hash = 17;

  Trace(EventQueue clock, long seed) {
    this.clock = clock;
    this.file = Seeds.isReplay() ? Optional.of(newFile(seed)) : Optional.empty();
  }

  private static PrintWriter newFile(long seed) {
    Path path =
        Path.of(
            "target",
            "sim",
            Seeds.callingTest() + "-" + seed + "." + WORLDS.incrementAndGet() + ".trace");
    try {
      Files.createDirectories(path.getParent());
      System.out.println("trace: " + path.toAbsolutePath());
      return new PrintWriter(Files.newBufferedWriter(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void line(String host, String what) {
    String now = Long.toString(clock.now());
    String line =
        " ".repeat(Math.max(0, 9 - now.length()))
            + now
            + " "
            + host
            + " ".repeat(Math.max(0, 8 - host.length()))
            + " "
            + what;
    hash = 31 * hash + line.hashCode();
    lines++;
    last.addLast(line);
    if (last.size() > KEPT) {
      last.removeFirst();
    }
    file.ifPresent(writer -> {
      writer.println(line);
      writer.flush();
    });
  }

  /** Returns the count and a hash of all lines so far. */
  public String digest() {
    return lines + " lines, " + Long.toHexString(hash);
  }

  public String tail() {
    return String.join("\n", last);
  }
}
