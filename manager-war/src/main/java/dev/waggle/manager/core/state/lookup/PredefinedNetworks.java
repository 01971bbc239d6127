package dev.waggle.manager.core.state.lookup;

import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.validation.SpecValidator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Swarm objects for the networks that every engine has, so that services can refer to them. */
public final class PredefinedNetworks {
  private static final List<String> NAMES = List.of("bridge", "host");

  private static final IpamOptions EMPTY_IPAM =
      new IpamOptions(
          Optional.of(new Driver(Optional.empty(), Optional.empty(), Extra.NONE)),
          Optional.empty(),
          Extra.NONE);

  private PredefinedNetworks() {}

  /** Creates the networks of a new swarm: bridge, host and ingress. */
  public static Stream<Network> make(DecisionContext context) {
    return Stream.concat(
        NAMES.stream().map(name -> network(name, context)), Stream.of(ingress(context)));
  }

  /** Creates the ingress network, without a subnet. Unlike the others, users may remove it. */
  public static Network ingress(DecisionContext context) {
    Network network = network("ingress", context);
    return network
        .withDriverState(Optional.empty())
        .withIpamOptions(Optional.empty())
        .withSpec(
            network
                .spec()
                .withLabels(Optional.of(Map.of()))
                .withDriverConfiguration(EMPTY_IPAM.driver())
                .withIngress(Optional.of(true))
                .withIpamOptions(Optional.of(EMPTY_IPAM)));
  }

  /** Marks a local driver's network as allocated. Each engine assigns the addresses itself. */
  public static Network withoutAddresses(Network network) {
    return network
        .withDriverState(
            network
                .spec()
                .driverConfiguration()
                .map(driver -> new Driver(driver.name(), Optional.empty(), Extra.NONE)))
        .withIpamOptions(Optional.of(EMPTY_IPAM));
  }

  public static boolean isPredefined(Network network) {
    return network.spec().labelsOrEmpty().containsKey(SpecValidator.PREDEFINED);
  }

  private static Network network(String name, DecisionContext context) {
    Driver driver = new Driver(Optional.of(name), Optional.empty(), Extra.NONE);
    NetworkSpec spec =
        new NetworkSpec(
            Optional.of(name),
            Optional.of(Map.of(SpecValidator.PREDEFINED, "true")),
            Optional.of(driver),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of("swarm"),
            Extra.NONE);
    return new Network(
        new NetworkId(context.freshId()),
        Version.NONE,
        context.wallClock(),
        context.wallClock(),
        spec,
        Optional.of(driver),
        Optional.of(EMPTY_IPAM));
  }
}
