package dev.waggle.agent.adapter.engine.host;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** This host's name, platform, CPUs and memory. */
public final class HostFacts {
  private static final Path HOSTNAME = Path.of("/proc/sys/kernel/hostname");
  private static final Path MEMORY = Path.of("/proc/meminfo");
  private static final Path STATISTICS = Path.of("/proc/stat");

  private static final Map<String, String> KERNEL_NAMES = Map.of("amd64", "x86_64");

  private HostFacts() {}

  public static String hostname() {
    return firstLine(HOSTNAME).orElseGet(HostFacts::resolvedHostname);
  }

  /** Returns the architecture as the kernel names it, and the OS as Docker names it. */
  public static Platform platform() {
    String arch = System.getProperty("os.arch", "unknown");
    String os = System.getProperty("os.name", "unknown").toLowerCase(Locale.ROOT);
    return new Platform(
        Optional.of(KERNEL_NAMES.getOrDefault(arch, arch)), Optional.of(os), Extra.NONE);
  }

  public static int processors() {
    return Runtime.getRuntime().availableProcessors();
  }

  /** Returns the idle and iowait time of all CPUs since boot, or zero if unknown. */
  public static Duration idleTime() {
    return firstLine(STATISTICS).flatMap(HostFacts::parseIdleTime).orElse(Duration.ZERO);
  }

  /** Parses a line such as {@code cpu user nice system idle iowait …}. */
  static Optional<Duration> parseIdleTime(String line) {
    String[] fields = line.split(" +", -1);
    try {
      long ticks = Long.parseLong(fields[4]) + Long.parseLong(fields[5]);
      return Optional.of(Duration.ofNanos(ProcStat.NANOS_OF_TICK).multipliedBy(ticks));
    } catch (ArrayIndexOutOfBoundsException | NumberFormatException _) {
      return Optional.empty();
    }
  }

  public static long nanoCpus() {
    return processors() * 1_000_000_000L;
  }

  public static long memoryBytes() {
    try (Stream<String> lines = Files.lines(MEMORY)) {
      return lines
          .filter(line -> line.startsWith("MemTotal:"))
          .map(line -> line.replaceAll("[^0-9]", ""))
          .mapToLong(kilobytes -> Long.parseLong(kilobytes) * 1024)
          .findFirst()
          .orElse(0);
    } catch (IOException e) {
      throw new UncheckedIOException("reading " + MEMORY, e);
    }
  }

  private static String resolvedHostname() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException _) {
      return "localhost";
    }
  }

  private static Optional<String> firstLine(Path file) {
    try (Stream<String> lines = Files.lines(file)) {
      return lines.findFirst().map(String::strip).filter(line -> !line.isEmpty());
    } catch (IOException _) {
      return Optional.empty(); // not Linux, or /proc is not mounted
    }
  }
}
