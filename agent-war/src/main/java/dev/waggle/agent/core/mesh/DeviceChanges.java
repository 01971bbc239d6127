package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshDevices.DeviceAddress;
import dev.waggle.agent.core.mesh.MeshDevices.Vxlan;
import dev.waggle.agent.core.network.Devices;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The steps from the present {@link MeshDevices} to the desired ones. What is right already is not
 * touched.
 */
public final class DeviceChanges {
  private final MeshDevices found;
  private final MeshDevices wanted;
  private final List<String> ip = new ArrayList<>();
  private final List<String> bridge = new ArrayList<>();

  /** VXLAN devices that stay, with their entries. */
  private final Set<String> keptVxlans = new HashSet<>();

  public DeviceChanges(MeshDevices found, MeshDevices wanted) {
    this.found = found;
    this.wanted = wanted;
    diffDevices();
    boolean devicesChange = !ip.isEmpty();
    diffEntries(
        found.arp(),
        wanted.arp(),
        at -> ip.add("neigh del " + on(at)),
        (at, mac) -> ip.add("neigh replace " + on(at) + " lladdr " + mac + " nud permanent"));
    diffEntries(
        found.fdb(),
        wanted.fdb(),
        at -> bridge.add("fdb del " + on(at) + " self"),
        (at, via) -> bridge.add("fdb replace " + on(at) + " dst " + via + " self permanent"));

    if (devicesChange || !wanted.returnBridge().equals(found.returnBridge())) {
      wanted.returnBridge().ifPresent(this::addReturnRoute);
    }
  }

  /** Lines for {@code ip -batch}. */
  public List<String> ip() {
    return List.copyOf(ip);
  }

  /** Lines for {@code bridge -batch}, after those for {@code ip}. */
  public List<String> bridge() {
    return List.copyOf(bridge);
  }

  private void diffDevices() {
    found
        .vxlans()
        .forEach((name, device) -> {
          Vxlan next = wanted.vxlans().get(name);
          if (next != null && next.shape().equals(device.shape()) && device.bridge().isPresent()) {
            keptVxlans.add(name);
          } else {
            ip.add("link del " + name);
          }
        });
    wanted
        .bridges()
        .forEach((name, mac) -> {
          if (!mac.equals(found.bridges().get(name))) {
            ip.add("link set " + name + " address " + mac + " up");
            ip.add("link set " + name + " type bridge nf_call_iptables 1");
          }
        });
    wanted
        .vxlans()
        .forEach((name, device) -> {
          Vxlan current = keptVxlans.contains(name) ? found.vxlans().get(name) : null;
          if (current == null) {
            String options = device.shape().orElseThrow().options();
            ip.add("link add " + name + " type vxlan " + options + " nolearning proxy");
            ip.add("link set " + name + " alias \"" + options + "\"");
          }
          // The MTU of a device in use only grows: its containers keep theirs.
          if (current == null
              || current.mtu() < device.mtu()
              || !current.bridge().equals(device.bridge())) {
            ip.add(
                "link set "
                    + name
                    + " mtu "
                    + device.mtu()
                    + " master "
                    + device.bridge().orElseThrow()
                    + " up");
          }
        });
  }

  private void diffEntries(
      Map<DeviceAddress, String> current,
      Map<DeviceAddress, String> needed,
      Consumer<DeviceAddress> delete,
      BiConsumer<DeviceAddress, String> put) {
    current.keySet().stream()
        .filter(at -> !needed.containsKey(at) && keptVxlans.contains(at.device()))
        .forEach(delete);
    needed.forEach((at, value) -> {
      if (!value.equals(current.get(at)) || !keptVxlans.contains(at.device())) {
        put.accept(at, value);
      }
    });
  }

  private void addReturnRoute(String ingress) {
    ip.add(
        "neigh replace %s dev %s lladdr %s nud permanent"
            .formatted(MeshDevices.RETURN_HOP, ingress, MeshDevices.RETURN_MAC));
    ip.add(
        "route replace default via %1$s dev %2$s onlink table %3$s proto %3$s"
            .formatted(MeshDevices.RETURN_HOP, ingress, MeshDevices.ROUTES));
    bridge.add(
        "fdb replace %s dev %s master static"
            .formatted(MeshDevices.RETURN_MAC, ingress.replace(Devices.BRIDGES, Devices.VXLANS)));
  }

  private static String on(DeviceAddress at) {
    return at.address() + " dev " + at.device();
  }
}
