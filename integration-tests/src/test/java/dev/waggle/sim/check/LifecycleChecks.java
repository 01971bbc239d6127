package dev.waggle.sim.check;

import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Superseded;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Worker;
import dev.waggle.manager.core.membership.lifecycle.NodeAction;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.CopyLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.PutLogBack;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRole;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SetLogAside;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Wipe;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.sim.lifecycle.SimNode;
import dev.waggle.sim.manager.SimGroup;
import dev.waggle.sim.manager.SimLog;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks the invariants of the node lifecycle. {@link SimGroup} checks the votes. */
public final class LifecycleChecks {
  private static final Path PAGE = Path.of("../docs/design/node-lifecycle.md");

  /** The state transitions that the design page lists, each as "From To". */
  public static final Set<String> DOCUMENTED = documented();

  private final Simulation world;
  private final Set<String> transitions = new TreeSet<>();

  public LifecycleChecks(Simulation world) {
    this.world = world;
  }

  /** Parses the table: a row's first column is a state, and its last the next states. */
  private static Set<String> documented() {
    Pattern row = Pattern.compile("^\\| `([A-Z]\\w+)` \\|.*\\|(.*)\\|$", Pattern.MULTILINE);
    Pattern state = Pattern.compile("`([A-Z]\\w+)`");
    try {
      return row.matcher(Files.readString(PAGE))
          .results()
          .flatMap(from ->
              state.matcher(from.group(2)).results().map(to -> from.group(1) + " " + to.group(1)))
          .collect(Collectors.toSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the transitions that occurred in this run. */
  public Set<String> transitions() {
    return transitions;
  }

  public void published(SimHost host, LocalNodeState before, SimNode node) {
    String from = before.getClass().getSimpleName();
    String to = node.state().getClass().getSimpleName();
    if (!from.equals(to)) {
      world.trace().line(host.name(), "is " + to);
      transitions.add(from + " " + to);
      require(DOCUMENTED.contains(from + " " + to), "not in the table: " + from + " to " + to);
    }
    showsMembership(host, node);
  }

  /** A member must never show "inactive": scripts would init, and the gate hide the swarm. */
  public void showsMembership(SimHost host, SimNode node) {
    require(
        host.dataDirectory().identity().isEmpty()
            || node.swarmInfo().state() != LocalSwarm.State.INACTIVE,
        host + " is a member and looks inactive");
  }

  /** Asserts that Raft log files change only while they are closed. */
  public void changes(SimHost host, NodeAction action) {
    boolean ofLog =
        action instanceof Wipe
            || action instanceof SaveRole
            || action instanceof SetLogAside
            || action instanceof CopyLog
            || action instanceof PutLogBack;
    require(!ofLog || host.manager().isEmpty(), host + " changes the files of an open log");
  }

  /** Fails the run on an unexpected exception, which the stepper would otherwise survive. */
  public void failed(RuntimeException cause) {
    if (!(cause instanceof RejectedException
        || cause instanceof RaftStartException
        || (cause instanceof IllegalStateException && cause.getCause() == null))) {
      Invariants.Broken broken = new Invariants.Broken("a flow has thrown " + cause, world);
      broken.initCause(cause);
      throw broken;
    }
  }

  public void followsNoRefusedSwarm(SimHost host) {
    require(
        host.disk().fence().flatMap(held -> host.rejoin().refused().of(held.epoch())).isEmpty(),
        host + " follows a swarm that it has refused");
  }

  /** Describes a node that, after healing, neither works nor reports why; empty if none. */
  public Optional<String> unexplained() {
    return world.hosts().stream()
        .flatMap(host -> unexplained(host).map(why -> host + " " + why).stream())
        .findFirst();
  }

  private Optional<String> unexplained(SimHost host) {
    SimNode node = host.node().orElseThrow();
    LocalSwarm shown = node.swarmInfo();
    String state = node.state().getClass().getSimpleName();
    if (node.state() instanceof LocalNodeState.Transient
        || (shown.state() == LocalSwarm.State.PENDING && shown.warnings().isEmpty())) {
      return Optional.of("is not active and does not say why: " + state);
    }
    if (!node.unanswered().stream().allMatch(NodeRequest.Join.class::isInstance)) {
      return Optional.of("has not answered a request");
    }
    return isAsListed(host, node) ? Optional.empty() : Optional.of("could work, and is " + state);
  }

  /** Checks that a node that knows a working manager of its epoch has its listed role. */
  private boolean isAsListed(SimHost host, SimNode node) {
    Optional<SimLog> log = host.dataDirectory().identity().map(self -> world.logOf(self.epoch()));
    Optional<Node> listed =
        log.filter(own -> knowsAVoter(host, own))
            .filter(own ->
                host.disk().fence().filter(held -> held.epoch() > own.epochCount()).isEmpty())
            .flatMap(SimLog::leader)
            .flatMap(SimHost::manager)
            .flatMap(leader -> leader.state().nodes().get(host.id()));
    if (listed.isEmpty() || node.state() instanceof Superseded) {
      return true;
    }
    Optional<String> claim = listed.get().bookkeeping().raftId();
    return listed.get().role() == Role.WORKER
        ? node.state() instanceof Worker
        : claim.isEmpty()
            || (node.state() instanceof Manager
                && claim.equals(host.dataDirectory().raftId())
                && log.get().group().votesNow(host));
  }

  private boolean knowsAVoter(SimHost host, SimLog log) {
    return host.knownManagers().stream()
        .flatMap(manager -> world.hostAt(manager.addr()).stream())
        .anyMatch(log.group()::votesNow);
  }

  private void require(boolean holds, String what) {
    world.invariants().require(holds, what);
  }
}
