package dev.waggle.node.host;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The programs that overlay networks need. The agent and {@code waggle doctor} check them. */
public record MeshPrograms(List<String> programs) {
  public static final MeshPrograms ALL =
      new MeshPrograms(List.of("ip", "bridge", "nft", "conntrack", "dnsmasq"));

  /** Empty if all are installed. */
  public static Optional<MeshPrograms> missing(Predicate<String> installed) {
    return Optional.of(ALL.programs.stream().filter(installed.negate()).toList())
        .filter(missing -> !missing.isEmpty())
        .map(MeshPrograms::new);
  }

  public String names() {
    return String.join(", ", programs);
  }

  /** Returns the directories of the PATH, then {@code /usr/sbin} and {@code /sbin}. */
  public static List<String> searchPath() {
    String path = System.getenv().getOrDefault("PATH", "/usr/bin:/bin") + ":/usr/sbin:/sbin";
    return Stream.of(path.split(":")).filter(directory -> directory.startsWith("/")).toList();
  }
}
