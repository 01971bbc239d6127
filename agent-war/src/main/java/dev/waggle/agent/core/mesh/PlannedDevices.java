package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshDevices.DeviceAddress;
import dev.waggle.agent.core.mesh.MeshPlan.Neighbour;
import dev.waggle.agent.core.network.Bag;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@link MeshDevices} of a plan, computed only as far as each step needs them.
 *
 * @param ownsAddress whether a device of this host has the address of its data path
 * @param tunnel the device of encrypted networks
 */
public record PlannedDevices(MeshPlan plan, boolean ownsAddress, Optional<String> tunnel) {
  /** Up to this many neighbours, a listing is quick enough for each reconciliation. */
  private static final int MAX_SMALL_SIZE = 2_000;

  public boolean isLarge() {
    return plan.endpoints().neighbours().size() > MAX_SMALL_SIZE;
  }

  public MeshDevices full() {
    return MeshDevices.of(plan, ownsAddress, tunnel);
  }

  /** Returns only the devices, without ARP and FDB entries. */
  public MeshDevices devices() {
    return with(List.of());
  }

  /** Returns the devices with one neighbour per network, for a spot check. */
  public MeshDevices sample() {
    Map<NetworkId, Neighbour> first = new LinkedHashMap<>();
    Iterator<Neighbour> all = plan.endpoints().neighbours().items().iterator();
    while (first.size() < plan.networks().size() && all.hasNext()) {
      Neighbour one = all.next();
      first.putIfAbsent(one.network(), one);
    }
    return with(List.copyOf(first.values()));
  }

  /**
   * Returns the steps from earlier devices, assuming that their entries are in the kernel.
   *
   * @param found the devices of the host
   * @return empty if a device that stays has been changed, and may have lost its entries
   */
  public Optional<DeviceChanges> stepsFrom(PlannedDevices before, MeshDevices found) {
    Map<String, MeshDevices.Vxlan> oldVxlans = before.devices().vxlans();
    Set<String> newVxlans = new HashSet<>();
    for (Map.Entry<String, MeshDevices.Vxlan> wanted : devices().vxlans().entrySet()) {
      MeshDevices.Vxlan old = oldVxlans.get(wanted.getKey());
      MeshDevices.Vxlan actual = found.vxlans().get(wanted.getKey());
      if (old == null && actual == null) {
        newVxlans.add(wanted.getKey());
      } else if (old == null
          || actual == null
          || !isAlike(old, wanted.getValue())
          || !isAlike(actual, wanted.getValue())) {
        return Optional.empty();
      }
    }
    Bag<Neighbour> neighbours = plan.endpoints().neighbours();
    List<Neighbour> oldEntries = new ArrayList<>();
    List<Neighbour> needed = new ArrayList<>();
    neighbours.compare(
        before.plan.endpoints().neighbours(),
        (old, shard) -> {
          oldEntries.addAll(old);
          needed.addAll(shard);
        });
    Set<NetworkId> newNetworks =
        plan.networks().stream()
            .map(NetworkRow::id)
            .filter(id -> newVxlans.contains(Devices.vxlan(id)))
            .collect(Collectors.toSet());
    if (!newNetworks.isEmpty()) {
      neighbours.items().filter(one -> newNetworks.contains(one.network())).forEach(needed::add);
    }
    MeshDevices entries = before.with(oldEntries);
    return Optional.of(new DeviceChanges(found.with(entries.arp(), entries.fdb()), with(needed)));
  }

  /**
   * Returns the steps that reset these entries to their planned values.
   *
   * @param suspect the entries to reset; only their keys are used
   */
  public DeviceChanges repairSteps(MeshDevices suspect) {
    MeshDevices full = full();
    return new DeviceChanges(
        full.with(blanked(suspect.arp()), blanked(suspect.fdb())),
        full.with(only(full.arp(), suspect.arp()), only(full.fdb(), suspect.fdb())));
  }

  /** Returns the host's entries that are wrong, missing or surplus. */
  public MeshDevices differences(Map<DeviceAddress, String> arp, Map<DeviceAddress, String> fdb) {
    MeshDevices full = full();
    Predicate<DeviceAddress> own = at -> full.vxlans().containsKey(at.device());
    return full.with(differing(full.arp(), arp, own), differing(full.fdb(), fdb, own));
  }

  private static Map<DeviceAddress, String> differing(
      Map<DeviceAddress, String> wanted,
      Map<DeviceAddress, String> found,
      Predicate<DeviceAddress> own) {
    Map<DeviceAddress, String> differing = new HashMap<>();
    Stream.concat(wanted.keySet().stream(), found.keySet().stream())
        .filter(at -> own.test(at) && !Objects.equals(wanted.get(at), found.get(at)))
        .forEach(at -> differing.put(at, ""));
    return differing;
  }

  private static Map<DeviceAddress, String> blanked(Map<DeviceAddress, String> entries) {
    return entries.keySet().stream().collect(Collectors.toMap(at -> at, _ -> ""));
  }

  private static Map<DeviceAddress, String> only(
      Map<DeviceAddress, String> all, Map<DeviceAddress, String> keys) {
    Map<DeviceAddress, String> some = new HashMap<>(all);
    some.keySet().retainAll(keys.keySet());
    return some;
  }

  private static boolean isAlike(MeshDevices.Vxlan one, MeshDevices.Vxlan other) {
    return one.shape().equals(other.shape()) && one.bridge().equals(other.bridge());
  }

  private MeshDevices with(List<Neighbour> neighbours) {
    return MeshDevices.of(plan, ownsAddress, tunnel, neighbours);
  }
}
