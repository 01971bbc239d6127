package dev.waggle.sim.manager;

import dev.waggle.manager.core.agents.dispatch.AgentDispatch;
import dev.waggle.manager.core.agents.dispatch.AssignmentPlanner;
import dev.waggle.manager.core.leader.Leader;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.node.Packing;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.sim.agent.SimAgent;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.sim.world.Wire;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The assignment streams from a {@link Leader} to its agents. Each delivers in order until it
 * breaks or starts to drop messages silently.
 */
final class SimStreams {
  private final Simulation world;
  private final SimHost host;
  private final Leader leader;
  private final Map<NodeId, Connection> newest = new TreeMap<>();

  SimStreams(Simulation world, SimHost host, Leader leader) {
    this.world = world;
    this.host = host;
    this.leader = leader;
  }

  /** Opens the node's stream with its full assignments, if the session is that node's. */
  void open(SimHost to, SessionId id, int attempt) {
    Connection connection = new Connection(to, attempt);
    leader.stream(
        to.id(),
        id,
        connection,
        known -> {
          if (known) {
            newest.put(to.id(), connection);
          }
        });
  }

  /** Silently drops all further messages on the node's stream. */
  void deafen(NodeId node) {
    world.faults().happened(Fault.STREAM_DEAF);
    newest.get(node).deaf = true;
  }

  /** Whether the node's stream has sent its role and the managers as they are in that state. */
  boolean hasTold(Node node, ClusterState state) {
    return Optional.ofNullable(newest.get(node.id()))
        .filter(stream -> stream.role.equals(Optional.of(node.role())))
        .filter(stream -> stream.managers.equals(AssignmentPlanner.managers(state)))
        .isPresent();
  }

  private static ManagerMessage sharingLogin(ManagerMessage message) {
    if (!(message instanceof ManagerMessage.Complete complete)) {
      return message;
    }
    AssignmentSet set = complete.set();
    Optional<String> login =
        set.tasks().stream().flatMap(task -> task.registryAuth().stream()).findFirst();
    List<AssignedTask> tasks =
        set.tasks().stream().map(task -> task.withRegistryAuth(login)).toList();
    return new ManagerMessage.Complete(
        new AssignmentSet(
            set.fence(), set.sequence(), tasks, set.secrets(), set.configs(), Optional.empty()));
  }

  private final class Connection implements AgentDispatch.Stream {
    private final SimHost to;
    private final int attempt;
    private long lastDelivery;
    private boolean broken;
    private boolean deaf;
    private Optional<Role> role = Optional.empty();
    private List<ManagerAddress> managers = List.of();

    Connection(SimHost to, int attempt) {
      this.to = to;
      this.attempt = attempt;
    }

    @Override
    public boolean offer(ManagerMessage message) {
      return offer(message, TableBase.NONE);
    }

    @Override
    public boolean offer(ManagerMessage message, TableBase base) {
      if (broken || world.faults().strikes(Fault.STREAM_BROKEN)) {
        close();
        return false;
      }
      // A sender does not notice a partition.
      deaf |= world.faults().strikes(Fault.STREAM_DEAF) || !world.network().connects(host, to);
      boolean lost =
          message instanceof ManagerMessage.Incremental
              && world.faults().strikes(Fault.ASSIGNMENT_LOST);
      if (!deaf && !lost) {
        remember(message);
        ManagerMessage sent =
            message instanceof ManagerMessage.Networks table
                ? Packing.compact(table, base).orElse(table)
                : message;
        deliver(Wire.of(world.has(Bug.LOGIN_FOR_ALL_IMAGES) ? sharingLogin(sent) : sent));
      }
      return true;
    }

    private void remember(ManagerMessage message) {
      if (message instanceof ManagerMessage.RoleAssigned told) {
        role = Optional.of(told.role());
      } else if (message instanceof ManagerMessage.ManagersChanged told) {
        managers = told.managers();
      } else if (message instanceof ManagerMessage.UnusedImages answer) {
        to.engine().images().sent(answer, leader.state());
      }
    }

    private void deliver(byte[] bytes) {
      lastDelivery = Math.max(lastDelivery, world.now() + world.network().delay());
      world.queue().at(lastDelivery, () -> tell(agent -> agent.streamed(attempt, bytes)));
    }

    private void tell(Consumer<SimAgent> what) {
      to.process(() -> to.agent().ifPresent(what));
    }

    @Override
    public void close() {
      if (!broken && world.network().connects(host, to)) {
        lastDelivery = Math.max(lastDelivery, world.now() + world.network().delay());
        world.queue().at(lastDelivery, () -> tell(agent -> agent.streamBroken(attempt)));
      }
      broken = true;
    }
  }
}
