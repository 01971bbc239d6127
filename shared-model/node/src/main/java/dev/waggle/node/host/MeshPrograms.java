package dev.waggle.node.host;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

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
}
