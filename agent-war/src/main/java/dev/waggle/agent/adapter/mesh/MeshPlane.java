package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.Machine;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.core.network.TableCorrections;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Networks that span machines: the runtime makes the bridges, and the kernel does the rest. */
public final class MeshPlane implements DataPlane {
  private static final String NO_VXLAN =
      "its VXLAN device or tunnel is missing, so it reaches no other machine";

  private final KernelLock lock = new KernelLock();
  private final BridgeRequests bridges;
  private final WireGuard tunnel;
  private final NameService names;
  private final MeshKernel kernel;
  private final Path acceptRaFile;

  /**
   * Touches nothing yet.
   *
   * @param keyFile where the node keeps the private key of its tunnel
   */
  public MeshPlane(Bridges bridges, Path keyFile) {
    this.bridges = new BridgeRequests(bridges, KernelLock.DIRECTORY);
    this.acceptRaFile = keyFile.resolveSibling("accept-ra");
    this.tunnel = new WireGuard(keyFile);
    this.names = new NameService(KernelLock.DIRECTORY, this.bridges);
    this.kernel = new MeshKernel(KernelLock.DIRECTORY, tunnel, names, bridges.needsFirewallRules());
  }

  @Override
  public NetworkMode mode() {
    return NetworkMode.MESH;
  }

  @Override
  public Optional<String> missingSupport() {
    return HostNeeds.missingSupport();
  }

  @Override
  public Optional<String> tunnelKey() {
    return tunnel.publicKey();
  }

  @Override
  public Result apply(DesiredNetworks desired, boolean repair) {
    if (needsNothing(desired)) {
      clear(desired, repair);
      return Result.NOTHING;
    }
    if (!lock.tryLock()) {
      return resultWithoutLock(desired);
    }
    Set<String> appliedIds = lock.appliedIds();
    if (!appliedIds.contains(desired.swarm().value())) {
      appliedIds = Set.of(desired.swarm().value());
      lock.saveAppliedIds(appliedIds.stream()); // so that a half-built mesh is cleaned up later
    }
    if (desired.table().networks().stream().anyMatch(network -> network.ipv6().isPresent())) {
      KernelIpv6.keepAdvertisements(acceptRaFile);
    }
    BridgeRequests.BridgeOutcome outcome = bridges.request(desired, repair);
    Set<String> devices = HostScanner.devices(Devices.BRIDGES);
    Map<NetworkId, String> unready = new HashMap<>();
    Set<NetworkId> absent = new HashSet<>();
    for (NetworkRow network : desired.table().networks()) {
      NetworkId id = network.id();
      // A bridge in use stays in use even if the engine fails. A new one may be incomplete.
      boolean bridgeReady = appliedIds.contains(id.value()) || outcome.covered().contains(id);
      if (!bridgeReady || !devices.contains(Devices.bridge(id))) {
        absent.add(id);
      }
      if (desired.idle().contains(id)) {
        continue;
      }
      // If the last request marked the network as idle, the engine may be removing its bridge.
      if (absent.contains(id) || outcome.idle().contains(id)) {
        unready.put(id, outcome.fault().orElse(IN_PROGRESS));
      }
      Optional.ofNullable(outcome.reconciled().unready().get(id))
          .ifPresent(why -> unready.put(id, why));
    }
    List<MemberRow> localMembers = Machine.members(desired);
    List<MemberRow> fromLeader =
        desired.with(desired.table().withMembers(localMembers)).standaloneContainers();
    // Prefer the engine's list of standalone containers: it is newer, and needs no leader.
    List<MemberRow> standalone = outcome.covered().isEmpty() ? fromLeader : outcome.standalone();
    NetworkTable table = TableCorrections.without(desired.table(), absent);
    // Drop this machine's address leases: they only tell other machines where to route.
    List<String> leases =
        localMembers.stream().filter(MemberRow::isLease).map(MemberRow::id).toList();
    table = table.apply(NetworkTable.EMPTY, leases);
    if (!standalone.equals(fromLeader)) {
      table =
          table.apply(
              NetworkTable.EMPTY.withMembers(standalone),
              fromLeader.stream().map(MemberRow::id).toList());
    }
    DesiredNetworks usableNetworks = desired.with(table);
    List<String> troubles =
        new ArrayList<>(
            kernel.apply(
                usableNetworks,
                outcome.audit(),
                bridges.takeBridgeChange() || repair,
                bridges.mayBeRestarting()));
    withoutVxlan(kernel.plan()).forEach(id -> unready.putIfAbsent(id, NO_VXLAN));
    troubles.addAll(outcome.reconciled().troubles());
    troubles.addAll(outcome.audit().troubles());
    lock.saveAppliedIds(Stream.concat(ids(desired.swarm(), kernel.plan()), leases.stream()));
    return new Result(unready, troubles, standalone, names.namesPending());
  }

  @Override
  public void watch(Runnable changed) {
    bridges.watch(changed);
  }

  @Override
  public void refresh(Runnable done) {
    bridges.refresh(done);
  }

  @Override
  public void expectStart(String container, long pid) {
    names.starting().expect(container, pid);
  }

  @Override
  public void onStarted(String container) {
    names.starting().forget(container);
  }

  @Override
  public Optional<String> leftovers(Optional<ClusterId> localMembers) {
    return LeftoverPorts.advice(
        KernelLock.DIRECTORY, localMembers, () -> lock.isFree() && LeftoverPorts.kernelHasRules());
  }

  @Override
  public void close() {
    bridges.close();
    kernel.releasePorts();
    lock.release();
  }

  private static boolean needsNothing(DesiredNetworks desired) {
    if (!desired.activeNetworks().isEmpty()) {
      return false;
    }
    Set<String> devices =
        desired.idle().isEmpty() ? Set.of() : HostScanner.devices(Devices.BRIDGES);
    return desired.idle().stream().map(Devices::bridge).noneMatch(devices::contains);
  }

  private void clear(DesiredNetworks desired, boolean repair) {
    boolean hasMesh = lock.appliedIds().contains(desired.swarm().value());
    if ((hasMesh || !HostScanner.devices(Devices.BRIDGES).isEmpty()) && lock.tryLock()) {
      try {
        bridges.request(desired, repair);
        if (hasMesh) {
          kernel.remove();
          bridges.awaitIdle(); // swarm leave waits for this
          lock.saveAppliedIds(Stream.empty());
        }
      } finally {
        lock.release();
      }
    }
  }

  /** Returns the networks that lack a VXLAN device. A single machine needs none. */
  private static Stream<NetworkId> withoutVxlan(MeshPlan plan) {
    Set<String> devices = HostScanner.devices(Devices.VXLANS);
    return plan.machines().others().isEmpty()
        ? Stream.empty()
        : plan.networks().stream()
            .map(NetworkRow::id)
            .filter(id -> !devices.contains(Devices.vxlan(id)));
  }

  private Result resultWithoutLock(DesiredNetworks desired) {
    bridges.forget();
    Set<String> appliedIds = lock.appliedIds();
    if (!appliedIds.isEmpty() && !appliedIds.contains(desired.swarm().value())) {
      throw new NetworkFailure(
          "a node of another swarm manages the overlay networks of this machine: stop it, or use another machine");
    }
    Map<NetworkId, String> unready = new HashMap<>();
    for (MemberRow member : desired.table().members()) {
      for (MemberRow.Address address : member.addresses()) {
        if (member.node().equals(desired.self())
            && !appliedIds.containsAll(List.of(member.id(), address.network().value()))) {
          unready.put(address.network(), IN_PROGRESS);
        }
      }
    }
    return new Result(unready, List.of(), List.of());
  }

  private static Stream<String> ids(ClusterId swarm, MeshPlan plan) {
    return Stream.of(
            Stream.of(swarm.value()),
            plan.networks().stream().map(network -> network.id().value()),
            plan.localMembers().stream().map(MemberRow::id))
        .flatMap(Function.identity());
  }
}
