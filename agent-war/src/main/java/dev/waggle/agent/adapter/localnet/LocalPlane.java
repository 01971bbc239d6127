package dev.waggle.agent.adapter.localnet;

import dev.waggle.agent.core.localnet.AliasPlan;
import dev.waggle.agent.core.localnet.Forwarding;
import dev.waggle.agent.core.localnet.LocalLimits;
import dev.waggle.agent.core.localnet.TaskAliases;
import dev.waggle.agent.core.localnet.TaskAliases.Reconnect;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.Machine;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkRow;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Local mode: ordinary networks of one engine, names as aliases, ports by a forwarder. */
public final class LocalPlane implements DataPlane {
  /** Time for in-flight requests to finish before a task is briefly disconnected. */
  private static final Duration DRAIN_PAUSE = Duration.ofMillis(250);

  private final Bridges bridges;
  private final TaskAliases aliases;
  private final Predicate<String> hasDevice;
  private final Forwarder forwarder = new Forwarder(this::notifyListener);
  private final AtomicBoolean engineChanged = new AtomicBoolean(true);
  private volatile Runnable listener = () -> {};

  private List<NetworkRow> appliedNetworks = List.of();
  private Map<NetworkId, String> unready = Map.of();
  private List<MemberRow> standalone = List.of();

  /** The ingress networks with a bridge on this host. Other addresses may reach foreign hosts. */
  private List<NetworkId> localIngress = List.of();

  /** Serving tasks with no pending reconnect. Only these get clients. */
  private Set<String> readyTasks = Set.of();

  /** Reconnects left to other nodes at the last repair. If still pending, this node does them. */
  private List<Reconnect> deferredSteps = List.of();

  public LocalPlane(Bridges bridges, TaskAliases aliases) {
    this(bridges, aliases, LocalPlane::hostHasDevice);
  }

  LocalPlane(Bridges bridges, TaskAliases aliases, Predicate<String> hasDevice) {
    this.bridges = bridges;
    this.aliases = aliases;
    this.hasDevice = hasDevice;
  }

  @Override
  public NetworkMode mode() {
    return NetworkMode.LOCAL;
  }

  @Override
  public Optional<String> missingSupport() {
    return Optional.empty();
  }

  @Override
  public Optional<String> tunnelKey() {
    return Optional.empty();
  }

  @Override
  public Result apply(DesiredNetworks desired, boolean repair) {
    forward(desired); // tasks leave the forwarder also while the engine does not answer
    aliases.linkBy(desired.table());
    if (engineChanged.getAndSet(false)
        || repair
        || !unready.isEmpty()
        || !appliedNetworks.equals(desired.table().networks())) {
      reconcileNetworks(desired);
    }
    List<String> troubles = new ArrayList<>(reconcileAliases(desired, repair));
    forward(desired);
    troubles.addAll(forwarder.troubles());
    troubles.addAll(LocalLimits.of(desired, !ingress(desired).isEmpty() && localIngress.isEmpty()));
    return new Result(unready, troubles, standalone);
  }

  @Override
  public void watch(Runnable changed) {
    listener = changed;
    bridges.watch(() -> {
      engineChanged.set(true);
      notifyListener();
    });
  }

  @Override
  public void close() {
    forwarder.close();
    bridges.close();
  }

  private void notifyListener() {
    listener.run();
  }

  private void forward(DesiredNetworks desired) {
    forwarder.serve(
        localIngress.isEmpty() ? Map.of() : Forwarding.of(desired, localIngress, readyTasks));
  }

  private void reconcileNetworks(DesiredNetworks desired) {
    try {
      unready = bridges.reconcile(desired).unready();
      standalone = bridges.standaloneContainers(desired);
    } catch (NetworkFailure e) {
      engineChanged.set(true);
      throw e;
    }
    appliedNetworks = desired.table().networks();
    localIngress =
        ingress(desired).stream().filter(id -> hasDevice.test(Devices.bridge(id))).toList();
  }

  private List<NetworkId> ingress(DesiredNetworks desired) {
    return desired.table().networks().stream()
        .filter(row -> row.ingress() && !unready.containsKey(row.id()))
        .map(NetworkRow::id)
        .toList();
  }

  /** Reconnects tasks whose aliases must change. Returns the engine's errors. */
  private List<String> reconcileAliases(DesiredNetworks desired, boolean repair) {
    List<MemberRow> tasks = Machine.tasks(desired);
    Map<String, TaskAliases.Connected> running =
        tasks.isEmpty() ? Map.of() : aliases.connections(tasks);
    List<Reconnect> pendingSteps = new ArrayList<>(AliasPlan.steps(desired, running));
    List<Reconnect> due =
        pendingSteps.stream()
            .filter(
                step -> AliasPlan.isDue(desired, step) || (repair && deferredSteps.contains(step)))
            .toList();
    pendingSteps.removeAll(due);
    if (due.stream()
        .anyMatch(
            s -> s.task().trafficState() == TrafficState.DRAINED && !s.task().ports().isEmpty())) {
      pause(DRAIN_PAUSE);
    }
    List<String> troubles = new ArrayList<>();
    for (Reconnect step : due) {
      Optional<String> why = aliases.reconnect(step);
      if (why.isPresent() && step.task().trafficState() == TrafficState.SERVING) {
        troubles.add(
            "task %s cannot join network %s: %s"
                .formatted(step.task().id(), step.network().name(), why.get()));
      }
    }
    if (repair) {
      deferredSteps = pendingSteps;
    }
    // Filter by the engine's list, because without a leader the table keeps ended tasks.
    updateReadyTasks(
        tasks.stream().filter(task -> running.containsKey(task.id())).toList(), pendingSteps);
    return troubles;
  }

  private void updateReadyTasks(List<MemberRow> tasks, List<Reconnect> pendingSteps) {
    Set<String> serving =
        tasks.stream()
            .filter(task -> task.trafficState() == TrafficState.SERVING && !task.ports().isEmpty())
            .map(MemberRow::id)
            .collect(Collectors.toCollection(HashSet::new));
    if (serving.removeAll(pendingSteps.stream().map(step -> step.task().id()).toList())) {
      forwarder.notifyAtNextTick(); // another node is reconnecting a task right now
    }
    readyTasks = serving;
  }

  private static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NetworkFailure("the node is stopping", e);
    }
  }

  private static boolean hostHasDevice(String device) {
    try {
      return NetworkInterface.getByName(device) != null;
    } catch (SocketException e) {
      throw new NetworkFailure("cannot list this host's network interfaces: " + e.getMessage(), e);
    }
  }
}
