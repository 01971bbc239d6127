package dev.waggle.cli.doctor;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.ContainerdRoot;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.EngineSocketPlugins;
import dev.waggle.node.LocalHttp;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Checks the engine's disks and plugins. {@link Software} reports an unresponsive engine. */
final class EngineContents {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private record Info(
      String dockerRootDir,
      Optional<List<List<String>>> driverStatus,
      Optional<Containerd> containerd) {}

  private record Containerd(Optional<String> address) {}

  private EngineContents() {}

  static List<Finding> check(Machine machine, String url) {
    Path socket = Path.of(url.substring("unix://".length()));
    List<Finding> findings = new ArrayList<>();
    directories(machine, socket).forEach(directory -> disk(directory).ifPresent(findings::add));
    for (String warning : EngineSocketPlugins.warnings(socket)) {
      findings.add(Finding.warn("plugins", warning, "docker plugin ls"));
    }
    return findings;
  }

  private static List<Path> directories(Machine machine, Path socket) {
    try {
      Info info =
          EngineJson.api().fromJson(new LocalHttp(socket).get("/info", TIMEOUT).body(), Info.class);
      Path data = Path.of(info.dockerRootDir());
      Optional<Path> images =
          info.driverStatus()
              .filter(
                  rows -> rows.stream().anyMatch(row -> row.contains(ContainerdRoot.DRIVER_TYPE)))
              .flatMap(_ ->
                  new ContainerdRoot(machine.root())
                      .find(info.containerd().flatMap(Containerd::address)))
              .filter(root -> !root.startsWith(data));
      return Stream.concat(Stream.of(data), images.stream()).toList();
    } catch (IOException | MalformedJsonException | InvalidPathException _) {
      return List.of();
    }
  }

  private static Optional<Finding> disk(Path directory) {
    OptionalLong free = DiskSpace.free(directory);
    if (free.isEmpty()) {
      return Optional.empty();
    }
    String text = "the engine's " + directory + " has " + (free.getAsLong() >> 20) + " MB free";
    return Optional.of(
        DiskSpace.isLow(directory)
            ? Finding.warn("disk", text, Disk.makeRoom(directory))
            : Finding.ok("disk", text));
  }
}
