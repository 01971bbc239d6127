package dev.waggle.cli.migrate;

import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.cli.migrate.Step.Kind;
import dev.waggle.cli.migrate.Step.Write;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.NetworkIpam;
import dev.waggle.model.api.NetworkIpamConfig;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the import of networks. They keep their subnets, which proxies and databases have in their
 * settings. They get new VXLAN ids, because this swarm may already use the old ones.
 */
final class NetworkSteps {
  private static final String VXLAN_ID = "com.docker.network.driver.overlay.vxlanid_list";
  private static final Set<String> LOCAL_DRIVERS = Set.of("bridge", "ipvlan", "macvlan");
  private static final int LONGEST_PREFIX = 29;

  private final Inventory docker;
  private final Inventory waggle;
  private final boolean newSubnets;

  /** This swarm's networks that the import keeps, so their subnets stay in use. */
  private final List<NetworkInspect> keptNetworks;

  NetworkSteps(Inventory docker, Inventory waggle, boolean newSubnets) {
    this.docker = docker;
    this.waggle = waggle;
    this.newSubnets = newSubnets;
    this.keptNetworks = new ArrayList<>(waggle.networks());
  }

  /** Ingress comes first, as it may free a subnet. Networks that get a new subnet come last. */
  List<Step> all() {
    List<Step> steps = new ArrayList<>();
    docker.ingress().map(old -> withFittingPools(old, this::ingress)).ifPresent(steps::add);
    docker.networks().stream()
        .filter(network -> !network.ingress())
        .sorted(Comparator.comparing(network -> !keepsSubnet(network)))
        .map(old -> withFittingPools(old, this::network))
        .forEach(steps::add);
    return steps;
  }

  private Step withFittingPools(NetworkInspect old, Function<NetworkInspect, Step> step) {
    ImportedPools imported =
        ImportedPools.of(
            old, Stream.concat(docker.networks().stream(), waggle.networks().stream()).toList());
    return step.apply(imported.network()).withNotes(imported.notes());
  }

  private Step network(NetworkInspect old) {
    return waggle
        .network(old.name())
        .map(target -> compare(old, target))
        .orElseGet(() -> createStep(old));
  }

  private Step ingress(NetworkInspect old) {
    Optional<NetworkInspect> present = waggle.ingress();
    if (present.isEmpty()) {
      return createStep(old);
    }
    NetworkInspect target = present.get();
    Step comparison = compare(old, target);
    boolean used =
        waggle.services().stream()
            .anyMatch(
                it -> it.spec().endpointSpec().filter(EndpointSpec::needsIngress).isPresent());
    if (comparison.action() == Action.SAME || used || !isDefaultIngress(target, waggle.swarm())) {
      return comparison;
    }
    keptNetworks.remove(target);
    Step creation = createStep(old);
    if (!creation.hasChanges()) {
      keptNetworks.add(target);
      return comparison.withNotes(
          List.of("Docker's cannot be copied: " + creation.summary() + "."));
    }
    return creation
        .withNotes(List.of("It replaces this swarm's default ingress network."))
        .withWrites(
            new Write("/networks/" + target.id(), Optional.empty()), creation.writes().getFirst());
  }

  private Step compare(NetworkInspect old, NetworkInspect target) {
    // No manager shows the options and pools of a network with a local driver.
    boolean subnets = isOverlay(old) && keepsSubnet(old);
    NetworkInspect comparable =
        isOverlay(old) ? old : old.withOptions(target.options()).withIpam(target.ipam());
    if (!old.ingress() && options(target).containsKey("encrypted")) {
      // The setting encrypt adds this option to a stack's network.
      Map<String, String> options = options(comparable);
      options.putIfAbsent("encrypted", "");
      comparable = comparable.withOptions(Optional.of(options));
    }
    return Step.ofDiff(
        Kind.NETWORK,
        old.name(),
        Differences.between(
            request(comparable, subnets), request(ImportedPools.comparable(target), subnets)));
  }

  private Step createStep(NetworkInspect old) {
    Optional<String> refusal = unsupported(old).or(() -> overlap(old));
    if (refusal.isPresent()) {
      return Step.of(Kind.NETWORK, old.name(), Action.REFUSED, refusal.get())
          .withNotes(List.of("Create a network of this name yourself, and its services follow."));
    }
    String subnets =
        pools(old).stream()
            .map(pool -> " " + pool.subnet().orElse(""))
            .collect(Collectors.joining());
    String summary = old.driver() + (keepsSubnet(old) ? subnets : "");
    return Step.of(Kind.NETWORK, old.name(), Action.CREATE, summary)
        .withNotes(notes(old))
        .withWrites(Write.post("/networks/create", request(old, keepsSubnet(old))));
  }

  private static List<String> notes(NetworkInspect old) {
    String from = old.configFrom().network().orElse("");
    if (!from.isEmpty()) {
      return List.of("Each machine needs its own configuration network " + from + ".");
    }
    if (!isOverlay(old) && !hasAddressDriver(old)) {
      return List.of(
          "Docker shows its options and subnet only in tasks, and it has none. If it had any,"
              + " create it yourself first.");
    }
    return options(old).containsKey("encrypted")
        ? List.of("It is encrypted by WireGuard here: nodes need wireguard-tools and 51871/udp.")
        : List.of();
  }

  private static Optional<String> unsupported(NetworkInspect old) {
    if (hasLocalDriver(old)) {
      return Optional.empty();
    }
    if (!isOverlay(old) || !addressDriver(old).equals("default")) {
      return Optional.of("network and IPAM plugins are not supported");
    }

    return subnet(old)
        .filter(subnet -> subnet.length() > LONGEST_PREFIX)
        .map(subnet -> subnet + " is too small: an overlay network needs a /" + LONGEST_PREFIX);
  }

  private Optional<String> overlap(NetworkInspect old) {
    Optional<Subnet> wanted = keepsSubnet(old) ? subnet(old) : Optional.empty();
    String advice = isFromPool(old, docker.swarm()) ? ": --new-subnets chooses another" : "";
    return wanted.flatMap(subnet ->
        keptNetworks.stream()
            .filter(target -> subnet(target).filter(subnet::overlaps).isPresent())
            .map(target -> subnet + " overlaps the network " + target.name() + " here" + advice)
            .findFirst());
  }

  private boolean keepsSubnet(NetworkInspect old) {
    return !isDefaultIngress(old, docker.swarm())
        && !(newSubnets && isFromPool(old, docker.swarm()));
  }

  /** Guesses whether the subnet came from the default address pool. The API does not say. */
  private static boolean isFromPool(NetworkInspect network, Inventory.Swarm swarm) {
    return isOverlay(network)
        && pools(network).stream().allMatch(pool -> pool.ipRange().orElse("").isEmpty())
        && subnet(network)
            .filter(subnet -> subnet.length() == swarm.poolPrefix())
            .filter(subnet ->
                swarm.pools().stream()
                    .flatMap(pool -> Subnet.parse(pool).stream())
                    .anyMatch(subnet::overlaps))
            .isPresent();
  }

  private static boolean isDefaultIngress(NetworkInspect network, Inventory.Swarm swarm) {
    return network.ingress()
        && network.name().equals("ingress")
        && !network.enableIpv6()
        && options(network).isEmpty()
        && network.labels().orElse(Map.of()).isEmpty()
        && isFromPool(network, swarm)
        && subnet(network)
            .map(Subnet::first)
            .equals(Subnet.parse(swarm.pools().getFirst()).map(Subnet::first));
  }

  private static NetworkCreateRequest request(NetworkInspect network, boolean withSubnets) {
    NetworkIpam ipam =
        new NetworkIpam(
            Optional.of(addressDriver(network)),
            network.ipam().options(),
            Optional.of(withSubnets ? pools(network) : List.of()),
            Extra.NONE);
    boolean hasConfigFrom = !network.configFrom().network().orElse("").isEmpty();
    return new NetworkCreateRequest(
        Optional.of(network.name()),
        Optional.empty(),
        Optional.of(network.driver()),
        Optional.of("swarm"),
        Optional.empty(),
        Optional.of(network.enableIpv6()),
        hasConfigFrom ? Optional.empty() : Optional.of(ipam),
        Optional.of(network.internal()),
        Optional.of(network.attachable()),
        Optional.of(network.ingress()),
        Optional.empty(),
        hasConfigFrom ? Optional.of(network.configFrom()) : Optional.empty(),
        Optional.of(options(network)),
        Optional.of(network.labels().orElse(Map.of())),
        Extra.NONE);
  }

  /** Fills in the options and pools of a local-driver network from a spec found in a task. */
  static NetworkInspect withTaskDetails(NetworkInspect network, Map<String, NetworkSpec> specs) {
    NetworkSpec spec = specs.get(network.id());
    if (spec == null || isOverlay(network)) {
      return network;
    }
    Optional<Driver> driver = spec.ipamOptions().flatMap(IpamOptions::driver);
    List<NetworkIpamConfig> pools =
        spec.ipamOptions().flatMap(IpamOptions::configs).orElse(List.of()).stream()
            .map(NetworkIpamConfig::of)
            .toList();
    return network
        .withOptions(spec.driverConfiguration().flatMap(Driver::options))
        .withIpam(
            new NetworkIpam(
                Optional.of(driver.flatMap(Driver::name).orElse("default")),
                driver.flatMap(Driver::options),
                Optional.of(pools),
                Extra.NONE));
  }

  static boolean hasLocalDriver(NetworkInspect network) {
    return LOCAL_DRIVERS.contains(network.driver());
  }

  static boolean isOverlay(NetworkInspect network) {
    return network.driver().equals(OverlayLabels.DRIVER);
  }

  private static boolean hasAddressDriver(NetworkInspect network) {
    return !network.ipam().driver().orElse("").isEmpty();
  }

  private static String addressDriver(NetworkInspect network) {
    return network.ipam().driver().filter(name -> !name.isEmpty()).orElse("default");
  }

  private static Map<String, String> options(NetworkInspect network) {
    Map<String, String> options = new TreeMap<>(network.options().orElse(Map.of()));
    options.remove(VXLAN_ID);
    return options;
  }

  private static List<NetworkIpamConfig> pools(NetworkInspect network) {
    return network.ipam().config().orElse(List.of());
  }

  private static Optional<Subnet> subnet(NetworkInspect network) {
    return isOverlay(network)
        ? network.ipam().pools().span()
        : pools(network).stream()
            .findFirst()
            .flatMap(NetworkIpamConfig::subnet)
            .flatMap(Subnet::parse);
  }
}
