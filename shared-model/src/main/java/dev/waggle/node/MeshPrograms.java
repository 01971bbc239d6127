package dev.waggle.node;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Programs that the mesh needs. The agent and the doctor ask for the same.
 *
 * @param programs each with its Debian package
 */
public record MeshPrograms(List<Map.Entry<String, String>> programs) {
  public static final MeshPrograms ALL =
      new MeshPrograms(
          List.of(
              Map.entry("ip", "iproute2"),
              Map.entry("bridge", "iproute2"),
              Map.entry("nft", "nftables"),
              Map.entry("conntrack", "conntrack"),
              Map.entry("dnsmasq", "dnsmasq-base")));

  /** Empty if all are installed. */
  public static Optional<MeshPrograms> missing(Predicate<String> installed) {
    return Optional.of(ALL.programs.stream().filter(one -> !installed.test(one.getKey())).toList())
        .filter(missing -> !missing.isEmpty())
        .map(MeshPrograms::new);
  }

  public String names() {
    return programs.stream().map(Map.Entry::getKey).collect(Collectors.joining(", "));
  }

  /** As arguments of {@code apt-get install}. */
  public String packages() {
    return programs.stream().map(Map.Entry::getValue).distinct().collect(Collectors.joining(" "));
  }
}
