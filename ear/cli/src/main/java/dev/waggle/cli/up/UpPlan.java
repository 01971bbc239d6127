package dev.waggle.cli.up;

import dev.waggle.cli.command.Failure;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The task runtime and ports that the first {@code waggle up} chose. Later runs reuse them.
 *
 * @param runtime {@code docker} or {@code process}
 * @param ports the cluster port of node 1, 2, …; each node's Raft port is one higher
 */
record UpPlan(String runtime, List<Long> ports) {
  static final int FIRST_PORT = 2377;
  static final int BLOCK = 10;
  private static final int LAST_PORT = 30_000;

  UpPlan {
    ports = List.copyOf(ports);
  }

  static Optional<UpPlan> read(Path file) {
    try {
      return Files.exists(file)
          ? Optional.of(EngineJson.api().fromJson(Files.readAllBytes(file), UpPlan.class))
          : Optional.empty();
    } catch (IOException | MalformedJsonException e) {
      throw new Failure(
          "cannot read %s: %s; remove %s to start over"
              .formatted(file, e.getMessage(), file.getParent()));
    }
  }

  void write(Path file) {
    try {
      Files.createDirectories(file.getParent());
      WholeFile.replace(file, EngineJson.api().toJsonBytes(this), WholeFile.PUBLIC);
    } catch (IOException e) {
      throw Failure.of("cannot write " + file, e);
    }
  }

  /** Adds nodes up to this number. Each takes the next block of ports that is free. */
  UpPlan grownTo(int nodes, IntPredicate free) {
    List<Long> grown = new ArrayList<>(ports);
    long port = FIRST_PORT;
    while (grown.size() < nodes) {
      if (port > LAST_PORT) {
        throw new Failure("no free ports between " + FIRST_PORT + " and " + LAST_PORT);
      }
      if (!grown.contains(port) && free.test((int) port) && free.test((int) port + 1)) {
        grown.add(port);
      }
      port += BLOCK;
    }
    return new UpPlan(runtime, grown);
  }
}
