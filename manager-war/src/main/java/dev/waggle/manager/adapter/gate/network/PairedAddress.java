package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.net.OverlayLabels;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The IPv6 address of an overlay endpoint, which is derived from its IPv4 address. */
final class PairedAddress {
  static final String FIELD = "IPv6Address";

  private PairedAddress() {}

  /**
   * Returns the IPv4 address that the endpoint requests, directly or by its IPv6 counterpart.
   *
   * @throws Refusal if the container cannot have the requested IPv6 address
   */
  static Optional<String> requestedIpv4(NetworkInspect network, @Nullable Object endpoint) {
    Optional<String> ipv4 = Attachment.addressOf(endpoint);
    String ip6 = of(endpoint);
    Optional<Ipv6Pool> ipv6 = network.ipam().pools().ipv6();
    if (ip6.isEmpty() || ipv6.isEmpty() || !network.driver().equals(OverlayLabels.DRIVER)) {
      return ipv4;
    }
    Ipv6Pool pool = ipv6.get();
    String paired =
        pool.ipv4(ip6)
            .orElseThrow(() ->
                refusal(network, "choose an IPv6 address within " + pool.addresses(pool.span())));
    if (!ipv4.orElse(paired).equals(paired)) {
      throw refusal(network, "%s goes with %s: leave out --ip or --ip6".formatted(ip6, paired));
    }
    return Optional.of(paired);
  }

  /** Returns the IPv6 address that the endpoint requests, or "". */
  static String of(@Nullable Object endpoint) {
    return JsonTree.text(endpoint, "IPAMConfig", FIELD);
  }

  private static Refusal refusal(NetworkInspect network, String reason) {
    return new Refusal(
        400,
        "invalid config for network " + network.name() + ": invalid endpoint settings:\n" + reason);
  }
}
