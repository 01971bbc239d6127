package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A plugin of the node's engine without which a task cannot run there. */
record PluginNeed(String type, String name) {
  static final String NETWORK = "Network";
  static final String VOLUME = "Volume";
  static final String LOG = "Log";

  /** The driver of multi-host networks, including ingress. */
  static final String OVERLAY = OverlayLabels.DRIVER;

  private static final List<String> PREDEFINED = List.of("bridge", "host");
  private static final String NO_NETWORK = "none";
  private static final String NO_NETWORK_DRIVER = "null";

  static Set<PluginNeed> of(ClusterState state, RetainedSpec spec) {
    Set<PluginNeed> needs = new LinkedHashSet<>();
    TaskSpec task = spec.taskTemplate();
    task.containerOrEmpty().mounts().orElse(List.of()).stream()
        .flatMap(mount -> volumeDriver(mount).stream())
        .forEach(driver -> needs.add(new PluginNeed(VOLUME, driver)));
    task.networksOrEmpty().stream()
        .map(network -> networkDriver(state, network))
        .forEach(driver -> needs.add(new PluginNeed(NETWORK, driver)));
    if (spec.endpoint().filter(EndpointSpec::needsIngress).isPresent()) {
      needs.add(new PluginNeed(NETWORK, OVERLAY));
    }
    task.logDriver()
        .flatMap(Driver::name)
        .filter(name -> !name.isEmpty() && !name.equals("none"))
        .ifPresent(name -> needs.add(new PluginNeed(LOG, name)));
    return needs;
  }

  private static Optional<String> volumeDriver(Mount mount) {
    return mount.kind().filter(MountType.VOLUME::equals).isPresent()
        ? mount
            .volumeOptions()
            .flatMap(options -> options.driverConfig())
            .flatMap(Driver::name)
            .filter(name -> !name.isEmpty() && !name.equals("local"))
        : Optional.empty();
  }

  private static String networkDriver(ClusterState state, NetworkAttachmentConfig config) {
    return NetworkTargets.find(state, config)
        .map(PluginNeed::driverOf)
        .orElseGet(() -> driverOf(config.target().orElse("")));
  }

  private static String driverOf(Network network) {
    return network
        .driverState()
        .or(network.spec()::driverConfiguration)
        .flatMap(Driver::name)
        .filter(name -> !name.isEmpty())
        .orElseGet(() -> driverOf(network.name()));
  }

  /** Returns the default driver for a network name: overlay, unless it is built into Docker. */
  private static String driverOf(String name) {
    if (name.equals(NO_NETWORK)) {
      return NO_NETWORK_DRIVER;
    }
    return PREDEFINED.contains(name) ? name : OVERLAY;
  }

  boolean isMetBy(PluginDescription plugin) {
    return plugin.type().equals(type)
        && (plugin.name().equals(name) || plugin.name().equals(name + ":latest"));
  }
}
