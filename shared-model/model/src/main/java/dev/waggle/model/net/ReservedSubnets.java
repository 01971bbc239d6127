package dev.waggle.model.net;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Addresses that no overlay network can have. */
public final class ReservedSubnets {
  /** Unspecified, loopback, link-local, the encryption tunnel, multicast and above. */
  private static final List<Subnet> ALL =
      Stream.of("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "198.19.0.0/16", "224.0.0.0/3")
          .map(Subnet::of)
          .toList();

  private ReservedSubnets() {}

  /** Returns the first reserved range that overlaps the subnet. */
  public static Optional<Subnet> overlapping(Subnet subnet) {
    return ALL.stream().filter(subnet::overlaps).findFirst();
  }
}
