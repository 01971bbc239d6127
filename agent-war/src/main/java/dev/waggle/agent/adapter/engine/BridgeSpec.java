package dev.waggle.agent.adapter.engine;

import dev.waggle.agent.core.localnet.Machine;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.Site;
import dev.waggle.dispatch.network.NetworkForm;
import dev.waggle.dispatch.network.NetworkRow;
import dev.waggle.model.net.OverlayLabels;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What the engine's network for one overlay network must be like on this machine. */
record BridgeSpec(Site site, NetworkRow row, NetworkForm form) {
  private static final String MTU = "com.docker.network.driver.mtu";
  private static final String BRIDGE = "com.docker.network.bridge.";

  /**
   * An engine before 28 looks for a container's host name in the order of its networks' names.
   * Ingress must come last: tasks do not reach each other there.
   */
  String name() {
    return row.ingress() ? "zz-" + row.name() : row.name();
  }

  /** The request that makes it, but for the name. */
  Map<String, Object> settings(String engineVersion) {
    Map<String, String> pool =
        Map.of("Subnet", row.subnet(), "Gateway", row.gateway(), "IPRange", ranges().get(0));
    return Map.of(
        "Driver", "bridge",
        "Internal", row.internal(),
        "IPAM", Map.of("Driver", "default", "Config", List.of(pool)),
        "Options", options(engineVersion),
        "Labels", labels());
  }

  /** Whether tasks can join it, though it may be out of date in other ways. */
  boolean isUsable(EngineNetwork network) {
    return network.subnet().equals(row.subnet()) && network.gateway().equals(row.gateway());
  }

  boolean isMetBy(EngineNetwork network) {
    return isMetButForMtu(network)
        // Ingress carries connections though no container is on it.
        && (row.ingress() || network.option(MTU).equals(Integer.toString(row.mtu())));
  }

  boolean isMetButForMtu(EngineNetwork network) {
    return network.standsFor(row.id())
        && isUsable(network)
        && ranges().contains(network.range())
        && network.label(OverlayLabels.FORM).equals(formWord());
  }

  /**
   * What the engine may hand out: the slice of any node that shares it. Without a slice that is the
   * gateway alone, which is taken. With no range at all it would hand out the tasks' addresses.
   */
  private List<String> ranges() {
    List<String> slices =
        Machine.nodes(site).stream()
            .flatMap(node -> Stream.ofNullable(row.slices().get(node.value())))
            .toList();
    return slices.isEmpty() ? List.of(row.gateway() + "/32") : slices;
  }

  private Map<String, String> options(String engineVersion) {
    Map<String, String> options = new TreeMap<>();
    options.put(BRIDGE + "name", Devices.bridge(row.id()));
    options.put(MTU, Integer.toString(row.mtu()));
    if (form == NetworkForm.MESH && EngineAnswers.isAtLeast(engineVersion, 28, 0)) {
      // The engine would drop what the mesh forwards. The mesh's own rules close the network again.
      options.put(BRIDGE + "gateway_mode_ipv4", "nat-unprotected");
    }
    if (form == NetworkForm.LOCAL && row.ingress()) {
      // Else all tasks that publish a port would reach each other.
      options.put(BRIDGE + "enable_icc", "false");
    }
    return options;
  }

  private Map<String, String> labels() {
    Map<String, String> labels = new TreeMap<>();
    labels.put(OverlayLabels.NETWORK, row.id().value());
    labels.put(OverlayLabels.SWARM, site.swarm().value());
    labels.put(OverlayLabels.NAME, row.name());
    labels.put(OverlayLabels.FORM, formWord());
    if (row.attachable()) {
      labels.put(OverlayLabels.ATTACHABLE, "true");
    }
    if (row.ingress()) {
      labels.put(OverlayLabels.INGRESS, "true");
    }
    return labels;
  }

  private String formWord() {
    return form.name().toLowerCase(Locale.ROOT);
  }
}
