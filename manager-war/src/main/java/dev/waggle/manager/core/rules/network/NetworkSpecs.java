package dev.waggle.manager.core.rules.network;

import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.validation.SpecValidator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rejects network specs that no node could set up. Docker accepts most of them, and their tasks
 * then stay pending without an error.
 */
public final class NetworkSpecs {

  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,8}");
  private static final Set<String> HOST_DRIVERS = Set.of("bridge", "ipvlan", "macvlan");
  private static final Set<String> NETWORK_MODES = Set.of("container", "default", "none");

  /** Limits a network's labels and options, because each task carries a copy of them. */
  private static final int MAX_TEXT = 4_096;

  private NetworkSpecs() {}

  /**
   * @throws RejectedException with the first fault
   */
  public static void check(NetworkSpec spec) {
    String name = spec.nameOrEmpty();
    require(!name.isBlank(), "invalid name: " + name);
    require(
        !NETWORK_MODES.contains(name),
        EngineKind.FORBIDDEN,
        name + " is a pre-defined network and cannot be created");
    for (IpamConfig pool : pools(spec.ipamOptions())) {
      String subnet = pool.subnet().orElse("");
      require(
          subnet.isEmpty() || subnet.contains(":") || Subnet.parse(subnet).isPresent(),
          EngineKind.SYSTEM,
          "Invalid subnet " + subnet + " : invalid CIDR address: " + subnet);
    }
    SpecFaults.throwIfPresent(SpecValidator.network(spec));
    checkOptions(spec);
    require(
        spec.labelsOrEmpty().getOrDefault(OverlayLabels.ENCRYPT, "off").equals("off"),
        "the label "
            + OverlayLabels.ENCRYPT
            + " can only be off. The option encrypted turns encryption on");
    // Each engine makes a network of these drivers by itself, and has its own rules for it.
    if (!hasHostDriver(spec)) {
      checkOverlay(spec);
    }
  }

  private static void checkOverlay(NetworkSpec spec) {
    checkDrivers(spec);
    PoolSpecs.check(OverlayPools.of(spec.ipamOptions()));
  }

  private static void checkDrivers(NetworkSpec spec) {
    String driver = name(spec.driverConfiguration(), OverlayLabels.DRIVER);
    require(
        !driver.equals("host") && !driver.equals("null"),
        EngineKind.FORBIDDEN,
        "only one instance of \"" + driver + "\" network is allowed");
    requirePlugin(driver, OverlayLabels.DRIVER);
    requirePlugin(name(spec.ipamOptions().flatMap(IpamOptions::driver), "default"), "default");
    require(
        spec.configFrom().isEmpty(),
        "overlay networks do not support --config-from, because they are the same on every"
            + " node: use --subnet and --opt");
    require(
        !spec.scope().orElse("").equals("local"),
        EngineKind.FORBIDDEN,
        "cannot downgrade network scope for overlay networks");
  }

  private static void requirePlugin(String requested, String supported) {
    require(
        requested.equals(supported),
        EngineKind.NOT_FOUND,
        "plugin \"" + requested + "\" not found");
  }

  private static void checkOptions(NetworkSpec spec) {
    Map<String, String> options = options(spec.driverConfiguration());
    long textLength =
        Stream.concat(
                Stream.of(
                    spec.labelsOrEmpty(),
                    options,
                    options(spec.ipamOptions().flatMap(IpamOptions::driver))),
                pools(spec.ipamOptions()).stream().map(IpamConfig::auxiliaryOrEmpty))
            .flatMap(map -> map.entrySet().stream())
            .mapToLong(entry -> entry.getKey().length() + entry.getValue().length() + 1L)
            .sum();
    require(
        textLength <= MAX_TEXT,
        "labels, options and auxiliary addresses of a network must not take more than "
            + MAX_TEXT
            + " characters");
    checkNumber(options, Overlay.MTU, 68, 65_000);
    checkNumber(options, Overlay.VNI, 1, (1 << 24) - 1);
  }

  private static void checkNumber(Map<String, String> options, String name, int min, int max) {
    String value = options.get(name);
    if (value != null) {
      int number = NUMBER.matcher(value).matches() ? Integer.parseInt(value) : -1;
      require(
          min <= number && number <= max,
          "invalid value \""
              + value
              + "\" for "
              + name
              + ": must be a single number from "
              + min
              + " to "
              + max);
    }
  }

  /** Returns the range that the network reserves; for a local driver, only its first subnet. */
  static Optional<Subnet> reservedRange(NetworkSpec spec) {
    return hasHostDriver(spec)
        ? pools(spec.ipamOptions()).stream()
            .findFirst()
            .flatMap(IpamConfig::subnet)
            .flatMap(Subnet::parse)
        : subnet(spec.ipamOptions());
  }

  static Optional<Subnet> subnet(Optional<IpamOptions> ipam) {
    return OverlayPools.of(ipam).span();
  }

  static boolean hasHostDriver(NetworkSpec spec) {
    return HOST_DRIVERS.contains(name(spec.driverConfiguration(), OverlayLabels.DRIVER));
  }

  static Optional<String> vxlanId(Optional<Driver> driver) {
    return Optional.ofNullable(options(driver).get(Overlay.VNI));
  }

  private static List<IpamConfig> pools(Optional<IpamOptions> ipam) {
    return ipam.flatMap(IpamOptions::configs).orElse(List.of());
  }

  private static String name(Optional<Driver> driver, String fallback) {
    return driver.flatMap(Driver::name).orElse(fallback);
  }

  static Map<String, String> options(Optional<Driver> driver) {
    return driver.flatMap(Driver::options).orElse(Map.of());
  }

  static void require(boolean condition, String message) {
    require(condition, EngineKind.BAD_PARAMETER, message);
  }

  private static void require(boolean condition, EngineKind kind, String message) {
    if (!condition) {
      throw new RejectedException(new Rejection.ByEngine(kind, message));
    }
  }
}
