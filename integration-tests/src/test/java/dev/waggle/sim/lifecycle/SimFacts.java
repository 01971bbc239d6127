package dev.waggle.sim.lifecycle;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.lifecycle.NodeFacts;
import dev.waggle.manager.core.membership.lifecycle.OpenLog;
import dev.waggle.manager.core.membership.lifecycle.PendingJoin;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The {@link NodeFacts} of a simulated machine. */
record SimFacts(Simulation world, SimHost host) implements NodeFacts {

  @Override
  public long nanos() {
    return TimeUnit.MILLISECONDS.toNanos(host.millis());
  }

  @Override
  public Instant wallClock() {
    return host.wallClock();
  }

  @Override
  public double random() {
    return world.nodeDice().between(0, 999) / 1_000.0;
  }

  @Override
  public Epoch freshEpoch(long count) {
    return new Epoch(count, world.nodeDice().id());
  }

  @Override
  public String directory() {
    return "/var/lib/waggle";
  }

  @Override
  public Optional<NodeIdentity> identity() {
    return host.dataDirectory().identity();
  }

  @Override
  public Optional<String> identityLost() {
    return Optional.empty();
  }

  @Override
  public Optional<PendingJoin> pendingJoin() {
    return host.dataDirectory().pendingJoin();
  }

  @Override
  public boolean isLocked() {
    return host.dataDirectory().isLocked();
  }

  @Override
  public Optional<OpenLog> log() {
    return host.manager().map(manager -> new Open(manager, host));
  }

  private record Open(SimManager manager, SimHost host) implements OpenLog {
    @Override
    public ClusterState state() {
      return manager.state();
    }

    @Override
    public boolean leads() {
      return manager.isLeading();
    }

    @Override
    public boolean hasLeader() {
      return leads() || host.log().leaderOf(host).isPresent();
    }

    @Override
    public boolean isReachable(NodeId other) {
      return host.log().group().reachedBy(host).contains(other);
    }

    @Override
    public LogMembers members() {
      return host.log().group().seenBy(host);
    }

    @Override
    public boolean reachesQuorum() {
      return host.log().group().hasMajority(host);
    }

    @Override
    public long lastTerm() {
      return state().appliedTerm();
    }

    @Override
    public long lastIndex() {
      return state().appliedIndex();
    }

    @Override
    public long highestEpoch() {
      return manager.dispatcher().highestEpoch();
    }

    @Override
    public Optional<String> failure() {
      return Optional.empty();
    }

    @Override
    public Optional<String> lastEntryDamaged() {
      return Optional.empty();
    }
  }
}
