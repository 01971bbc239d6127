package dev.waggle.manager.core.network;

import static dev.waggle.manager.core.network.NetworkSpecs.require;

import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.ReservedSubnets;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.network.IpamConfig;
import java.util.List;

/** Refuses subnets that no overlay network can have. */
final class PoolSpecs {
  private static final int LONGEST_PREFIX = 29;
  private static final int MOST = 16;

  private PoolSpecs() {}

  static void check(OverlayPools pools) {
    require(
        pools.configs().size() <= MOST,
        "an overlay network has at most " + MOST + " subnets: specify fewer and larger ones");
    pools.configs().forEach(PoolSpecs::checkPool);
    List<Subnet> sorted = pools.ipv4().stream().map(OverlayPools.Pool::subnet).sorted().toList();
    for (int i = 1; i < sorted.size(); i++) {
      require(
          !sorted.get(i - 1).overlaps(sorted.get(i)),
          "subnets %s and %s overlap".formatted(sorted.get(i - 1), sorted.get(i)));
    }
    if (sorted.size() > 1) {
      Subnet span = pools.span().orElseThrow();
      require(
          span.length() >= OverlayPools.WIDEST_SPAN && ReservedSubnets.overlapping(span).isEmpty(),
          "the subnets are too far apart: the network would take all of %s. Choose neighbours within a /%s, or one larger subnet"
              .formatted(span, OverlayPools.WIDEST_SPAN));
    }
  }

  private static void checkPool(IpamConfig pool) {
    Subnet subnet = sized("subnet", pool.subnet().orElse(""));
    ReservedSubnets.overlapping(subnet)
        .ifPresent(
            reserved -> {
              throw new RejectedException(
                  Rejection.badParameter(
                      "subnet "
                          + subnet
                          + " overlaps the reserved range "
                          + reserved
                          + ": choose another"));
            });
    pool.range()
        .ifPresent(
            range ->
                require(
                    sized("range", range).length() >= subnet.length(),
                    "subnet " + subnet + " does not contain range " + range));
    pool.gateway()
        .ifPresent(
            gateway -> {
              long address = Ipv4.parse(gateway).orElse(-1);
              require(
                  subnet.hasHost(address),
                  "gateway " + gateway + " is not a host address of subnet " + subnet);
            });
  }

  private static Subnet sized(String what, String cidr) {
    require(Subnet.parse(cidr).isPresent(), "invalid " + what + " " + cidr);
    Subnet subnet = Subnet.of(cidr);
    require(
        subnet.length() <= LONGEST_PREFIX,
        what
            + " "
            + cidr
            + " is too small: an overlay network needs a /"
            + LONGEST_PREFIX
            + " or larger");
    return subnet;
  }
}
