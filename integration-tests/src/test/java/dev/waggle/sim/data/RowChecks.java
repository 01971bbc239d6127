package dev.waggle.sim.data;

import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.sim.check.PolicyCheck;
import dev.waggle.sim.check.Step;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets each container write a numbered row every second, and judges each start by the rows on the
 * disks. It reads no pin.
 */
final class RowChecks implements PolicyCheck {

  static final String OLD_COPY = "starts on the copy that a move has left";
  static final String OLDER_DATA = "lacks the newest rows";

  private final Simulation world;
  private final List<Machine> machines;
  private final Set<Situation> reached;
  private final Map<String, Newest> newest = new TreeMap<>();

  /** What each stack has last mounted at each target. A relative path depends on the client. */
  private final Map<Place, String> sources = new HashMap<>();

  private final Set<NodeId> forced = new HashSet<>();
  private long rows = 1;

  record Place(String stack, String target) {}

  /** The newest row of a volume or path. */
  private static final class Newest {
    long row;
    NodeId writer;

    /** The swarm has not heard where it is, or was made to forget that. It can only search. */
    boolean isForgotten = true;

    /** A person has given it up, or the swarm has forgotten it and could not find it. */
    boolean isGivenUp;

    /** The machines that have ever had a copy. */
    final Set<Machine> places = new HashSet<>();

    /** The node whose copy a reset has given up, until the data begins anew. */
    Optional<NodeId> resetOn = Optional.empty();

    final Set<Machine> movedFrom = new HashSet<>();
    int moves;

    /** Counts the times that the data has begun anew. */
    int life;
  }

  /**
   * What had happened to the data when a backup was taken. Forgotten data has no count of moves,
   * and given-up data is in no life.
   */
  record Whereabouts(
      Map<String, Integer> moves, Map<String, Integer> lives, Map<Place, String> sources) {
    static final Whereabouts UNKNOWN = new Whereabouts(Map.of(), Map.of(), Map.of());
  }

  RowChecks(Simulation world, List<Machine> machines, Set<Situation> reached) {
    this.world = world;
    this.machines = machines;
    this.reached = reached;
    world.invariants().add(this);
    writeRows();
  }

  private void writeRows() {
    excuseUnfindable(world.state());

    for (Machine machine : machines) {
      for (TaskId task : machine.host().containers().running()) {
        machine.disk().written(task).forEach(mount -> write(machine, mount.source()));
      }
    }
    world.queue().after(1_000, this::writeRows);
  }

  /** No search finds data on a machine that is no node. */
  private void excuseUnfindable(ClusterState state) {
    newest.forEach((source, data) ->
        data.isGivenUp |=
            data.isForgotten && holders(source).noneMatch(one -> one.isNodeOf(state)));
  }

  /** A row counts only if it follows the newest. A copy that was given up may still be written. */
  private void write(Machine machine, String source) {
    boolean counts = hasNewest(machine, source);
    machine.disk().write(source, ++rows);
    if (counts) {
      newest.get(source).row = rows;
    }
  }

  @Override
  public void started(SimHost host, TaskId task) {
    Machine machine = machines.stream().filter(one -> one.host() == host).findFirst().orElseThrow();
    for (UsedMount mount : host.volumes().written(task)) {

      // A node that is cut off may start what the swarm has given up since.
      if (machine.isToRun(world.state(), task)) {
        String service = host.volumes().writer(task).orElseThrow().service();
        requireNotLeft(machine, service, mount.source());
        Place place = new Place(service.substring(0, service.indexOf('_')), mount.target());
        requireRows(machine, service, mount.source(), sources.getOrDefault(place, mount.source()));
        requireRows(machine, service, mount.source(), mount.source());
        sources.put(place, mount.source());
        adopt(machine, mount.source());
      }
      write(machine, mount.source());
    }
  }

  /** Not even a person's consent to an empty start excuses that. */
  private void requireNotLeft(Machine machine, String service, String source) {
    boolean isLeft = newest.containsKey(source) && newest.get(source).movedFrom.remove(machine);
    world
        .invariants()
        .require(
            !isLeft || !machine.disk().hasData(source),
            () -> "%s %s of %s on %s".formatted(service, OLD_COPY, source, machine));
  }

  private void requireRows(Machine machine, String service, String mounted, String owed) {
    Newest data = newest.get(owed);
    world
        .invariants()
        .require(
            data == null || data.isGivenUp || machine.disk().newestRow(mounted) == data.row,
            () ->
                "%s starts on %s, where %s is %s and %s: they are in %s on %s"
                    .formatted(
                        service,
                        machine,
                        mounted,
                        machine.disk().hasData(mounted) ? "older" : "empty",
                        OLDER_DATA,
                        owed,
                        holders(owed).toList()));
  }

  /** Makes the machine's copy the one that counts. */
  private void adopt(Machine machine, String source) {
    Newest data = newest.computeIfAbsent(source, _ -> new Newest());
    world
        .invariants()
        .require(
            data.resetOn.filter(machine::hasBeen).isEmpty() || !machine.disk().hasData(source),
            () ->
                "a task starts on the copy of "
                    + source
                    + " that a reset has given up on "
                    + machine);
    data.resetOn = Optional.empty();
    data.places.add(machine);
    if (data.row > 0 && !hasNewest(machine, source)) {
      data.life++;
      data.isForgotten = true;
      if (!machine.disk().hasData(source)) {
        reached.add(Situation.STARTED_EMPTY_WITH_CONSENT);
      }
    } else if (data.row > 0
        && !machine.host().id().equals(data.writer)
        && machine.hasBeen(data.writer)) {
      reached.add(
          source.startsWith("/")
              ? Situation.BIND_FOUND_ON_NEW_NODE
              : Situation.VOLUME_FOUND_ON_NEW_NODE);
    }
    data.row = machine.disk().newestRow(source);
    data.writer = machine.host().id();
    data.isGivenUp = false;
  }

  boolean hasNewest(Machine machine, String source) {
    return newest.containsKey(source) && machine.disk().newestRow(source) == newest.get(source).row;
  }

  /** There are two right after a move. Its source is then marked as an old copy. */
  Stream<Machine> holders(String source) {
    return machines.stream()
        .filter(machine -> hasNewest(machine, source))
        .sorted(Comparator.comparing(machine -> machine.disk().isOldCopy(source)));
  }

  /** The volumes and paths that have rows. */
  List<String> sources() {
    return List.copyOf(newest.keySet());
  }

  /** Whether only a person can tell which copy counts. */
  boolean isAmbiguous(String source) {
    Newest data = newest.get(source);
    return data.isForgotten
        && data.places.size() > 1
        && holders(source).noneMatch(one -> data.resetOn.filter(one::hasBeen).isPresent());
  }

  boolean isGivenUp(String source) {
    return newest.get(source).isGivenUp;
  }

  boolean isReset(String source) {
    return newest.get(source).resetOn.isPresent();
  }

  void requireKept(String source) {
    world
        .invariants()
        .require(
            newest.get(source).isGivenUp || holders(source).findAny().isPresent(),
            "the newest rows of " + source + " are deleted");
  }

  // --- what a person decides

  /**
   * @param command submits the reset, and returns its refusal
   */
  void resets(String source, NodeId node, Supplier<Optional<Rejection>> command) {
    Newest data = newest.get(source);
    boolean wasGivenUp = data.isGivenUp;
    data.isGivenUp = true;
    Optional<Rejection> refusal = command.get();
    if (refusal.isEmpty()) {
      data.resetOn = Optional.of(node);
      reached.add(Situation.RESET);
    } else if (!LeaderErrors.contains(refusal.get())) {
      data.isGivenUp &= wasGivenUp;
    }
  }

  void moved(String source, Machine from, Machine to) {
    Newest data = newest.get(source);
    if (data != null) {
      data.moves++;
      data.places.add(to);
      data.movedFrom.add(from);
      data.movedFrom.remove(to);
    }
  }

  void pinnedByHand(String source) {
    newest.get(source).isForgotten = false;
  }

  /** Announces {@code node rm --force}. It takes effect when the node is gone. */
  void forces(NodeId node) {
    forced.add(node);
  }

  @Override
  public void applied(Step step) {
    ClusterState state = step.after();
    for (Machine machine : machines) {
      if (forced.removeIf(node -> machine.hasBeen(node) && !state.nodes().contains(node))) {
        newest.forEach((source, data) -> data.isForgotten |= machine.disk().has(source));
      }
    }
    newest.forEach((source, data) -> data.isForgotten &= !isSeenInUse(state, source));
    excuseUnfindable(state);
  }

  /** A swarm that waits after a restore pins nothing. */
  private boolean isSeenInUse(ClusterState state, String source) {
    return !RestoreHold.isActive(state)
        && holders(source)
            .anyMatch(holder ->
                holder.writersOf(source).stream()
                    .filter(task -> holder.isToRun(state, task))
                    .anyMatch(task ->
                        state.tasks().get(task).orElseThrow().state() == TaskState.RUNNING));
  }

  Whereabouts whereabouts() {
    Whereabouts now = new Whereabouts(new HashMap<>(), new HashMap<>(), Map.copyOf(sources));
    newest.forEach((source, data) -> {
      if (!data.isForgotten && !data.isGivenUp) {
        now.moves().put(source, data.moves);
      }
      now.lives().put(source, data.isGivenUp ? -1 : data.life);
    });
    return now;
  }

  /** The swarm begins again from this state, and knows only where the data was then. */
  void wentBack(ClusterState state, Whereabouts then) {
    sources.clear();
    sources.putAll(then.sources());
    newest.forEach((source, data) -> {
      data.isForgotten = then.moves().getOrDefault(source, -1) != data.moves;

      data.resetOn = Optional.empty();
      // The backup brings back the pin of a copy that was given up, and that has no mark.
      if (then.lives().getOrDefault(source, 0) != data.life) {
        data.isForgotten = true;
        data.isGivenUp = true;
      }
    });
    excuseUnfindable(state);
  }
}
