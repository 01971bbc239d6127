package dev.waggle.cli.up;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Divides a machine's CPUs and memory among its nodes. */
final class Share {
  private static final Path MEMINFO = Path.of("/proc/meminfo");

  private Share() {}

  record Capacity(long ncpu, long memTotal) {}

  /** Returns the engine's capacity, or this machine's if the engine does not answer. */
  static Capacity of(Connection engine) {
    try {
      return engine.get("/info", Capacity.class);
    } catch (Failure | MalformedJsonException _) {
      return ofThisMachine();
    }
  }

  static Capacity ofThisMachine() {
    return new Capacity(Runtime.getRuntime().availableProcessors(), memory());
  }

  /** The options for one of several nodes. A single node needs none. */
  static List<String> options(Capacity total, int nodes) {
    List<String> options = new ArrayList<>();
    if (nodes > 1 && total.ncpu() > 0) {
      BigDecimal cpus =
          BigDecimal.valueOf(total.ncpu()).divide(BigDecimal.valueOf(nodes), 3, RoundingMode.DOWN);
      options.addAll(List.of("--cpus", cpus.stripTrailingZeros().toPlainString()));
    }
    if (nodes > 1 && total.memTotal() > nodes) {
      options.addAll(List.of("--memory", Long.toString(total.memTotal() / nodes)));
    }
    return options;
  }

  private static long memory() {
    try {
      return Files.readAllLines(MEMINFO).stream()
          .filter(line -> line.startsWith("MemTotal:"))
          .map(line -> line.replaceAll("\\D", ""))
          .mapToLong(kilobytes -> Long.parseLong(kilobytes) * 1024)
          .findFirst()
          .orElse(0);
    } catch (IOException _) {
      return 0;
    }
  }
}
