package dev.waggle.agent.core.volume;

import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.agent.core.assign.AssignmentReducer;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.volume.TaskMounts.Use;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOrder.Action;
import dev.waggle.protocol.volume.VolumeOrder.Subject;
import dev.waggle.protocol.volume.VolumeOutcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the leader's orders for cluster volumes into CSI calls. Each volume has one call at a time
 * and its own backoff, so a failing one delays no other. Confined to its owner's thread.
 *
 * <p>Each task gets a mount call of its own, because after a restart of the machine or the engine
 * the path may be an empty directory, and a database would start on that.
 */
public final class NodeVolumes {
  /** The limit on running calls younger than a second. Older ones may hang, so do not count. */
  private static final int MAX_CALLS = 16;

  /** A task that waits longer is mounted again for its start: the plugin may have restarted. */
  private static final long MOUNT_TTL_MILLIS = 10_000;

  private static final long LONGEST_PAUSE_MILLIS = 30_000;
  private static final long LEASE_MILLIS = VolumeOrder.LEASE.toMillis();
  private final SortedMap<VolumeId, Subject> mountRecords = new TreeMap<>();
  private final Map<String, Attempt> attempts = new HashMap<>();
  private final Map<VolumeId, Long> busySince = new HashMap<>();
  private final Map<Use, String> paths = new HashMap<>();
  private final Map<Use, Long> mountedAt = new HashMap<>();
  private final Set<Use> stale = new HashSet<>();
  private Set<VolumeId> saved;
  private List<VolumeOrder> orders = List.of();
  private Map<String, Payload> secrets = Map.of();
  private List<VolumeOrder> strays = List.of();
  private boolean ordersAreCurrent;
  private long lastMessageMillis;
  private long leaseValidFromMillis;

  private record Attempt(VolumeOutcome outcome, long pauseMillis, long retryAtMillis) {}

  /**
   * @param stored the volumes that an earlier process may have mounted
   */
  public NodeVolumes(List<Subject> stored) {
    stored.forEach(note -> mountRecords.put(note.id(), note));
    saved = Set.copyOf(mountRecords.keySet());
  }

  /** Whether there is nothing to do, to save or to report. */
  public boolean isIdle() {
    return orders.isEmpty() && mountRecords.isEmpty() && saved.isEmpty();
  }

  /** Whether the leader awaits an unmount here, before which no other node may get that volume. */
  public boolean hasPendingUnmount() {
    return orders.stream()
        .anyMatch(order -> order.action() == Action.UNMOUNT || order.action() == Action.CONFIRM);
  }

  public void sessionStarted(long now) {
    ordersAreCurrent = false;
    lastMessageMillis = now;
    leaseValidFromMillis = now;
  }

  /** Handles any message. Each renews the lease within which CSI controller orders may run. */
  public void onMessage(ManagerMessage message, AssignedWork work, long now) {
    if (now - lastMessageMillis > LEASE_MILLIS) {
      leaseValidFromMillis = now + 2 * LEASE_MILLIS; // after a stall, messages may be stale
    }
    lastMessageMillis = now;
    if (message instanceof ManagerMessage.Volumes all
        && work.sequence().isPresent()
        && AssignmentReducer.isAdmitted(work, all.fence())) {
      setOrders(all.orders(), all.secrets());
      ordersAreCurrent = true;
    }
  }

  /** Drops all orders when the node leaves its swarm. Volumes are unmounted as their tasks end. */
  public void onSwarmLeft() {
    setOrders(List.of(), Map.of());
  }

  private void setOrders(List<VolumeOrder> all, Map<String, Payload> theirSecrets) {
    orders = all;
    secrets = theirSecrets;
    all.stream()
        .filter(order -> order.action() == Action.MOUNT)
        .forEach(order -> mountRecords.put(order.volume().id(), order.volume().forUnmount()));
    strays = findStrays().toList();
    attempts
        .keySet()
        .retainAll(
            Stream.concat(all.stream(), strays.stream())
                .map(VolumeOrder::ticket)
                .collect(Collectors.toSet()));
  }

  /** Forgets the mount paths, because plugins may restart with the engine and lose them. */
  public void onEngineDown() {
    paths.clear();
  }

  /** Returns the volumes that may be mounted here. A mount waits until this list is saved. */
  public List<Subject> mountRecords() {
    return List.copyOf(mountRecords.values());
  }

  public boolean hasUnsavedRecords() {
    return !saved.equals(mountRecords.keySet());
  }

  public void markSaved() {
    saved = Set.copyOf(mountRecords.keySet());
  }

  /** Returns the calls to start, each to be followed by {@link #onResult}. Call every second. */
  public List<VolumeCall> next(Map<TaskId, LocalTask> tasks, boolean hasSession, long now) {
    expirePaths(tasks, now);
    Map<VolumeId, List<LocalTask>> users = new HashMap<>();
    tasks.values().stream()
        .filter(task -> !task.state().isTerminal())
        .forEach(task ->
            task.assigned()
                .task()
                .volumeIds()
                .forEach(id -> users.computeIfAbsent(id, _ -> new ArrayList<>()).add(task)));
    long freeSlots =
        MAX_CALLS - busySince.values().stream().filter(since -> now - since < 1_000).count();
    List<VolumeCall> calls = new ArrayList<>();
    for (VolumeOrder order :
        Stream.concat(
                hasSession && ordersAreCurrent ? orders.stream() : Stream.empty(), strays.stream())
            .sorted(Comparator.comparingLong(this::dueMillis))
            .toList()) {
      VolumeId id = order.volume().id();
      List<LocalTask> volumeUsers = users.getOrDefault(id, List.of());
      if (calls.size() < freeSlots
          && dueMillis(order) <= now
          && !busySince.containsKey(id)
          && mayBegin(order, volumeUsers, now)) {
        busySince.put(id, now);
        calls.add(
            new VolumeCall(
                order,
                secretsOf(order),
                order.action() == Action.MOUNT ? tasksToMount(order, volumeUsers) : List.of(),
                mountRecords.containsKey(id)));
      }
    }
    return calls;
  }

  private void expirePaths(Map<TaskId, LocalTask> tasks, long now) {
    mountedAt.forEach((use, since) -> {
      LocalTask task = tasks.get(use.task());
      if (task == null
          || !isStarting(task)
          || task.state() == TaskState.STARTING && stale.contains(use)) {
        paths.remove(use);
      } else if (task.state().isBefore(TaskState.STARTING) && now - since > MOUNT_TTL_MILLIS) {
        stale.add(use);
      }
    });
    mountedAt.keySet().retainAll(paths.keySet());
    stale.retainAll(paths.keySet());
  }

  private boolean mayBegin(VolumeOrder order, List<LocalTask> users, long now) {
    return switch (order.action()) {
      case CREATE, ATTACH, DETACH, DELETE ->
          now >= leaseValidFromMillis && now - lastMessageMillis <= LEASE_MILLIS;
      case AWAIT -> false;
      case MOUNT ->
          saved.contains(order.volume().id())
              && !tasksToMount(order, users).isEmpty()
              && predecessor(order.volume()).isEmpty();
      case CONFIRM -> users.stream().noneMatch(task -> task.withdrawn() || isHolder(order, task));
      case UNMOUNT -> users.isEmpty();
    };
  }

  private List<TaskId> tasksToMount(VolumeOrder order, List<LocalTask> users) {
    return users.stream()
        .filter(task ->
            isStarting(task)
                && (isHolder(order, task) || !isExclusive(order.volume(), task.assigned().task())))
        .map(LocalTask::id)
        .filter(task -> !paths.containsKey(new Use(task, order.volume().id())))
        .toList();
  }

  private static boolean isHolder(VolumeOrder order, LocalTask task) {
    return order.holder().equals(Optional.of(task.id()));
  }

  private static boolean isExclusive(Subject volume, Task task) {
    List<Mount> mounts =
        task.spec().orElseThrow().containerOrEmpty().mountsOrEmpty().stream()
            .filter(Mount::isCluster)
            .toList();
    return volume
        .spec()
        .orElseThrow()
        .sharing()
        .isExclusive(mounts.get(task.volumeIds().indexOf(volume.id())));
  }

  private static boolean isStarting(LocalTask task) {
    return !task.mustStop() && task.state().isBefore(TaskState.RUNNING);
  }

  /** Returns unmount orders for the recorded volumes that the swarm has forgotten. */
  private Stream<VolumeOrder> findStrays() {
    Set<VolumeId> orderedIds =
        orders.stream()
            .filter(order -> !order.action().isOfController())
            .map(order -> order.volume().id())
            .collect(Collectors.toSet());
    return mountRecords.values().stream()
        .filter(note -> !orderedIds.contains(note.id()))
        .map(note ->
            new VolumeOrder(
                note.id().value(),
                Action.UNMOUNT,
                note,
                "",
                Map.of(),
                Optional.empty(),
                Optional.empty()));
  }

  /** Finds a removed volume on the same storage. It must be unmounted before this one is used. */
  private Optional<VolumeOrder> predecessor(Subject volume) {
    return strays.stream()
        .filter(stray ->
            stray.volume().plugin().equals(volume.plugin())
                && stray.volume().storageId().equals(volume.storageId()))
        .findFirst();
  }

  private Optional<String> failure(VolumeOrder order) {
    return lastAttempt(order).flatMap(attempt -> attempt.outcome().failure());
  }

  private Map<String, Payload> secretsOf(VolumeOrder order) {
    Map<String, Payload> found = new TreeMap<>();
    order
        .volume()
        .secrets()
        .forEach((key, name) ->
            Optional.ofNullable(secrets.get(name)).ifPresent(data -> found.put(key, data)));
    return found;
  }

  private Optional<Attempt> lastAttempt(VolumeOrder order) {
    return Optional.ofNullable(attempts.get(order.ticket()));
  }

  private long dueMillis(VolumeOrder order) {
    return lastAttempt(order).map(Attempt::retryAtMillis).orElse(Long.MIN_VALUE);
  }

  public void onResult(VolumeCall call, VolumeCall.Result result, long now) {
    VolumeOrder order = call.order();
    VolumeId id = order.volume().id();
    busySince.remove(id);
    if (result.outcome().failure().isPresent()) {
      long pause =
          Math.min(
              LONGEST_PAUSE_MILLIS, 2 * lastAttempt(order).map(Attempt::pauseMillis).orElse(500L));
      attempts.put(order.ticket(), new Attempt(result.outcome(), pause, now + pause));
    } else if (order.action() == Action.MOUNT) {
      attempts.remove(order.ticket());
      call.tasks().forEach(task -> paths.put(new Use(task, id), result.path().orElseThrow()));
      call.tasks().forEach(task -> mountedAt.put(new Use(task, id), now));
    } else {
      attempts.put(order.ticket(), new Attempt(result.outcome(), 0, Long.MAX_VALUE));
      if (order.action() == Action.UNMOUNT) {
        mountRecords.remove(id);
        setOrders(orders, secrets); // a stray may have been ordered again meanwhile
      }
    }
  }

  /** For the heartbeat. Successes come first, so that failing volumes cannot crowd them out. */
  public List<VolumeOutcome> outcomes() {
    return orders.stream()
        .flatMap(order ->
            lastAttempt(order)
                .map(Attempt::outcome)
                .filter(outcome -> outcome.isUpdateFor(order))
                .stream())
        .sorted(Comparator.comparing(outcome -> outcome.failure().isPresent()))
        .limit(VolumeOutcome.MAX_PER_HEARTBEAT)
        .toList();
  }

  public TaskMounts mounts() {
    if (isIdle()) {
      return TaskMounts.NONE;
    }
    Map<VolumeId, String> waits = new HashMap<>();
    for (VolumeOrder order : orders) {
      if (order.action() == Action.AWAIT || order.action() == Action.MOUNT) {
        Optional<String> why =
            order.action() == Action.AWAIT
                ? order.failure()
                : predecessor(order.volume())
                    .map(stray ->
                        "a removed volume with its storage must be unmounted first"
                            + failure(stray).map(": "::concat).orElse(""))
                    .or(() -> failure(order));
        waits.put(
            order.volume().id(),
            "waiting for volume " + order.volume().name() + why.map(": "::concat).orElse(""));
      }
    }
    return new TaskMounts(Map.copyOf(paths), Set.copyOf(stale), waits);
  }
}
