package dev.waggle.agent.adapter.mesh;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.mesh.IpListings.Query;
import dev.waggle.agent.core.mesh.DeviceChanges;
import dev.waggle.agent.core.mesh.MeshDevices;
import dev.waggle.agent.core.mesh.MeshDevices.DeviceAddress;
import dev.waggle.agent.core.mesh.PlannedDevices;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.os.Programs;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The devices and neighbours of the mesh in the kernel. */
final class Links {
  private static final Logger LOG = System.getLogger(Links.class.getName());

  /** The type of a route to the host itself, as {@code ip -N} prints it. */
  static final String LOCAL = "2";

  private final SlowListings<MeshDevices> listings = new SlowListings<>(System::nanoTime);
  private Optional<PlannedDevices> lastApplied = Optional.empty();

  /**
   * Applies the steps. A failed step does not stop the others.
   *
   * @param repair whether to verify the kernel's state instead of trusting the last call
   * @return the error, if a step has failed
   */
  Optional<String> reconcile(PlannedDevices wanted, boolean repair, IpListings ip) {
    Optional<PlannedDevices> before = lastApplied;
    lastApplied = Optional.empty();
    DeviceChanges steps =
        before
            .flatMap(old -> incrementalSteps(old, wanted, repair, ip))
            .orElseGet(() -> new DeviceChanges(scan(ip, hasIpv6(wanted)), wanted.full()));
    // On failure, rescan and retry: the engine may have removed a bridge meanwhile.
    Optional<String> fault =
        rewire(steps, ip)
            .flatMap(_ -> rewire(new DeviceChanges(scan(ip, hasIpv6(wanted)), wanted.full()), ip));
    if (repair && fault.isEmpty() && before.isPresent() && wanted.isLarge()) {
      checkInBackground(wanted, ip);
    }
    lastApplied = fault.isEmpty() ? Optional.of(wanted) : Optional.empty();
    return fault;
  }

  void remove() {
    lastApplied = Optional.empty();
    IpListings ip = new IpListings();
    if (rewire(new DeviceChanges(scan(ip, false), MeshDevices.NOTHING), ip).isPresent()) {
      rewire(new DeviceChanges(scan(ip, false), MeshDevices.NOTHING), ip);
    }
  }

  /** Whether the mesh is known to have so few neighbour entries that listing them is cheap. */
  boolean isSmall() {
    return lastApplied.filter(meshDevices -> !meshDevices.isLarge()).isPresent();
  }

  /** Enables hairpin mode, because the load balancer may send a task's connection back to it. */
  static void enableHairpin(IpListings ip) {
    List<String> steps = new ArrayList<>();
    for (JsonNode link : ip.of(Query.VETHS)) {
      if (Devices.is(Devices.BRIDGES, link.path("master").asText())
          && !link.at("/linkinfo/info_slave_data/hairpin").asBoolean()) {
        steps.add("link set dev " + link.path("ifname").asText() + " hairpin on");
      }
    }
    ip.change("bridge", steps); // it fails for a container that has just ended
  }

  /** Computes the steps without a full listing. Checking a sample is enough to detect a flush. */
  private static Optional<DeviceChanges> incrementalSteps(
      PlannedDevices before, PlannedDevices wanted, boolean repair, IpListings ip) {
    MeshDevices oldDevices = before.devices();
    if (!repair && oldDevices.equals(wanted.devices())) {
      return wanted.stepsFrom(before, oldDevices);
    }
    if (!before.isLarge() || !kernelHas(before.sample())) {
      return Optional.empty();
    }
    // The return route is always set again: checking it would need the ARP and FDB listings.
    return wanted.stepsFrom(before, devices(ip));
  }

  private static boolean kernelHas(MeshDevices sample) {
    return allExist("ip", "neigh get %s dev %s\n", sample.arp().keySet())
        && allExist("bridge", "fdb get %s dev %s self\n", sample.fdb().keySet());
  }

  private static boolean allExist(String program, String query, Set<DeviceAddress> entries) {
    return Programs.run(
            program + " -batch -",
            entries.stream()
                .map(at -> query.formatted(at.address(), at.device()))
                .collect(Collectors.joining()))
        .succeeded();
  }

  /**
   * Repairs the entries that a background listing found wrong. The node's own changes during the
   * listing also look wrong, so each entry gets its current value. Failed deletes are harmless.
   */
  private void checkInBackground(PlannedDevices wanted, IpListings ip) {
    listings
        .poll(() -> wanted.differences(arp(new IpListings(), hasIpv6(wanted)), fdb(_ -> {})))
        .filter(differing -> !differing.arp().isEmpty() || !differing.fdb().isEmpty())
        .flatMap(differing -> rewire(wanted.repairSteps(differing), ip))
        .ifPresent(why -> LOG.log(Level.DEBUG, "restoring neighbours: {0}", why));
  }

  private static Optional<String> rewire(DeviceChanges steps, IpListings ip) {
    Optional<String> first = ip.change("ip", steps.ip());
    Optional<String> second = ip.change("bridge", steps.bridge());
    return first.or(() -> second);
  }

  /** Reads only the devices, without ARP and FDB entries or the return route. */
  private static MeshDevices devices(IpListings ip) {
    Map<String, String> bridges = new HashMap<>();
    for (JsonNode link : ip.of(Query.BRIDGES)) {
      String name = link.path("ifname").asText();
      if (Devices.is(Devices.BRIDGES, name)
          && isUp(link)
          && link.at("/linkinfo/info_data/nf_call_iptables").asInt() == 1) {
        bridges.put(name, link.path("address").asText());
      }
    }
    Map<String, MeshDevices.Vxlan> vxlans = new HashMap<>();
    for (JsonNode link :
        Programs.run("ip -j link show").json()) { // -d can crash: see MeshDevices.Shape
      String name = link.path("ifname").asText();
      if (Devices.is(Devices.VXLANS, name)) {
        vxlans.put(
            name,
            new MeshDevices.Vxlan(
                text(link, "ifalias").flatMap(MeshDevices.VxlanSettings::ofAlias),
                link.path("mtu").asInt(),
                isUp(link) ? text(link, "master") : Optional.empty()));
      }
    }
    return new MeshDevices(bridges, vxlans, Map.of(), Map.of(), Optional.empty());
  }

  private static boolean hasIpv6(PlannedDevices meshDevices) {
    return !meshDevices.plan().dualStacks().isEmpty();
  }

  private static MeshDevices scan(IpListings ip, boolean ipv6) {
    MeshDevices devices = devices(ip);
    Map<DeviceAddress, String> arp = arp(ip, ipv6);
    AtomicBoolean hasReturnMac = new AtomicBoolean();
    Map<DeviceAddress, String> fdb =
        fdb(mac -> hasReturnMac.compareAndSet(false, mac.equals(MeshDevices.RETURN_MAC)));
    Optional<String> returnBridge =
        ip.of(Query.ROUTES)
            .valueStream()
            .filter(route -> hasReturnMac.get() && route.path("dst").asText().equals("default"))
            .map(route -> route.path("dev").asText())
            .filter(device -> arp.containsKey(new DeviceAddress(device, MeshDevices.RETURN_HOP)))
            .findFirst();
    return new MeshDevices(devices.bridges(), devices.vxlans(), arp, fdb, returnBridge);
  }

  private static boolean isUp(JsonNode link) {
    return link.path("flags").valueStream().anyMatch(flag -> flag.asText().equals("UP"));
  }

  private static Map<DeviceAddress, String> arp(IpListings ip, boolean ipv6) {
    Map<DeviceAddress, String> entries = new HashMap<>();
    Consumer<JsonNode> add = entry -> put(entries, entry, "dev", "dst", "lladdr");
    ip.cached(Query.NEIGHBOURS)
        .ifPresentOrElse(
            all -> all.forEach(add), () -> forEachEntry(Query.NEIGHBOURS.command(), add));
    if (ipv6) {
      forEachEntry(Query.NEIGHBOURS.forIpv6(), add);
    }
    return entries;
  }

  /**
   * @param macs receives the MAC of every entry, even one without a remote destination
   */
  private static Map<DeviceAddress, String> fdb(Consumer<String> macs) {
    Map<DeviceAddress, String> entries = new HashMap<>();
    forEachEntry(
        "bridge -j fdb show",
        entry -> {
          macs.accept(entry.path("mac").asText());
          put(entries, entry, "ifname", "mac", "dst");
        });
    return entries;
  }

  private static void forEachEntry(String command, Consumer<JsonNode> entries) {
    Programs.run(command)
        .parse(json -> {
          json.nextToken();
          while (json.nextToken() == JsonToken.START_OBJECT) {
            entries.accept(json.readValueAsTree());
          }
        });
  }

  private static void put(
      Map<DeviceAddress, String> entries, JsonNode entry, String device, String key, String value) {
    text(entry, value)
        .map(to -> to + text(entry, "viaIf").map(" via "::concat).orElse(""))
        .ifPresent(text ->
            entries.put(
                new DeviceAddress(entry.path(device).asText(), entry.path(key).asText()), text));
  }

  private static Optional<String> text(JsonNode object, String field) {
    return Optional.ofNullable(object.path(field).textValue());
  }
}
