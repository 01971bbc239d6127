package dev.waggle.agent.adapter.engine.host;

import dev.waggle.agent.core.usage.Counters;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.model.usage.Use;
import java.io.File;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads the CPU, memory and disk usage of the whole machine.
 *
 * @param root the directory that holds {@code proc}
 */
public record HostGauges(Path root) {
  /** Captures user, nice, system, irq and softirq time. User time includes VM guest time. */
  private static final Pattern BUSY =
      Pattern.compile("cpu +(\\d+) (\\d+) (\\d+) \\d+ \\d+ (\\d+) (\\d+)");

  /** Memory is what {@code free} calls used: all that is not available. */
  public Counters machine() {
    Matcher ticks = BUSY.matcher(proc("stat"));
    long now = System.nanoTime();
    OptionalLong busy =
        ticks.lookingAt()
            ? OptionalLong.of(
                ProcStat.NANOS_OF_TICK
                    * IntStream.rangeClosed(1, ticks.groupCount())
                        .mapToLong(i -> Long.parseLong(ticks.group(i)))
                        .sum())
            : OptionalLong.empty();
    String memory = proc("meminfo");
    long total = KernelText.number(memory, "MemTotal:").orElse(0);
    return new Counters(
        now,
        busy,
        KernelText.number(memory, "MemAvailable:").stream()
            .map(free -> total - free)
            .filter(used -> used > 0)
            .findAny());
  }

  /** Returns the machine's total CPUs and memory; 0 if unknown. */
  public Use capacity() {
    long processors =
        proc("stat")
            .lines()
            .filter(line -> line.startsWith("cpu") && !line.startsWith("cpu "))
            .count();
    return Use.of(
        processors * 1_000_000_000, KernelText.number(proc("meminfo"), "MemTotal:").orElse(0));
  }

  /** Whether this machine has that kernel and exactly that much memory. */
  public boolean matches(String kernel, long memoryBytes) {
    return proc("sys/kernel/osrelease").strip().equals(kernel)
        && KernelText.number(proc("meminfo"), "MemTotal:").equals(OptionalLong.of(memoryBytes));
  }

  /** The id of the container that this process runs in, if an engine has mounted its hostname. */
  public Optional<String> ownContainer() {
    return Pattern.compile("/containers/([0-9a-f]{64})/hostname /etc/hostname ")
        .matcher(proc("self/mountinfo"))
        .results()
        .map(found -> found.group(1))
        .findFirst();
  }

  /** Excludes reserved blocks, so that the percentage matches {@code df} and image clean-up. */
  public static Optional<DiskUse> diskOf(Path path) {
    File file = path.toFile();
    long size = file.getTotalSpace(); // 0 for an error
    long used = size - file.getFreeSpace();
    return size == 0
        ? Optional.empty()
        : Optional.of(new DiskUse(used, used + file.getUsableSpace()));
  }

  String proc(String file) {
    return KernelText.read(root.resolve("proc").resolve(file));
  }
}
