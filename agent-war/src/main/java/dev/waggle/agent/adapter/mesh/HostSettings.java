package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;

/** The kernel's settings that the mesh needs. */
final class HostSettings {
  private HostSettings() {}

  static void apply(MeshPlan plan) {
    List<String> bridges = plan.networks().stream().map(one -> Devices.bridge(one.id())).toList();
    HostFiles.set("ip_forward", "1");
    // A task replies by its default route, which may differ from the path of the request.
    set("docker0", "rp_filter", "2");
    // The host must answer ARP for the gateway, an address that it does not own. The kernel uses
    // the larger of the device's value and that of "all"; the reserved value 4 ignores nothing.
    String ignore = HostFiles.setting("conf/all/arp_ignore").equals("0") ? "0" : "4";
    spreadArpFilter();
    for (String bridge : bridges) {
      set(bridge, "rp_filter", "2");
      set(bridge, "arp_ignore", ignore);
      set(bridge, "arp_filter", "0");
    }
    for (NetworkRow network : plan.networks()) {
      if (network.subnets().size() > 1) {
        // Containers send ARP for addresses in the gaps between the subnets, too.
        String bridge = Devices.bridge(network.id());
        set(bridge, "proxy_arp", "1");
        HostFiles.set("neigh/" + bridge + "/proxy_delay", "0");
      }
    }
  }

  /** Whether the engine runs with {@code --userland-proxy=false}. */
  static boolean engineLacksProxy() {
    return HostFiles.setting("conf/docker0/route_localnet").equals("1");
  }

  /** Moves arp_filter from "all" to each device, so that the bridges can turn it off. */
  private static void spreadArpFilter() {
    if (HostFiles.setting("conf/all/arp_filter").equals("1")) {
      set("default", "arp_filter", "1");
      HostScanner.devices().forEach(device -> set(device, "arp_filter", "1"));
      set("all", "arp_filter", "0");
    }
  }

  private static void set(String device, String setting, String value) {
    HostFiles.set("conf/" + device + "/" + setting, value);
  }
}
