package dev.waggle.agent.adapter.mesh;

import dev.waggle.model.meta.Printable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the program that listens on a TCP port of this host, as {@code ss -ltp} does. */
final class PortOwner {
  private static final Path PROC = Path.of("/proc");
  private static final String LISTEN = "0A";

  private PortOwner() {}

  /** Returns the program's name, or empty if its process is hidden from this one. */
  static Optional<String> of(int port) {
    Set<String> sockets =
        Stream.of("self/net/tcp", "self/net/tcp6")
            .flatMap(table -> HostFiles.read(PROC.resolve(table)).lines())
            .map(line -> List.of(line.strip().split(" +")))
            .filter(row -> row.get(1).endsWith(":%04X".formatted(port)))
            .filter(row -> row.get(3).equals(LISTEN))
            .map(row -> "socket:[" + row.get(9) + "]")
            .collect(Collectors.toSet());
    try (Stream<Path> processes = sockets.isEmpty() ? Stream.empty() : Files.list(PROC)) {
      return processes.flatMap(process -> name(process, sockets).stream()).findFirst();
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> name(Path process, Set<String> sockets) {
    try (Stream<Path> files = Files.list(process.resolve("fd"))) {
      return files.anyMatch(file -> sockets.contains(target(file)))
          ? Optional.of(Printable.line(Files.readString(process.resolve("comm")).strip()))
          : Optional.empty();
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty(); // no process, or it has ended
    }
  }

  private static String target(Path link) {
    try {
      return Files.readSymbolicLink(link).toString();
    } catch (IOException _) {
      return ""; // closed meanwhile
    }
  }
}
