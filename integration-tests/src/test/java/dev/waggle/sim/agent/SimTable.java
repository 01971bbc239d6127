package dev.waggle.sim.agent;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.node.Packing;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.TableDigest;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.NetworkFixtures;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An agent's network table: it takes a while to be in effect, and is then reported. */
public final class SimTable {
  private static final long APPLY_TAKES = 80;
  private static final long FOR_A_LEADER = 3_000;

  private final Simulation world;
  private final SimHost host;
  private final SimStandaloneContainers standalone;
  private NetworkTable rows = NetworkTable.EMPTY;
  private NetworkTable offered = NetworkTable.EMPTY;
  private NetworkTable streamed = NetworkTable.EMPTY;
  private Optional<Fence> fence = Optional.empty();
  private boolean hasWhole;
  private long applied;
  private Optional<DesiredNetworks> desired = Optional.empty();
  private Set<String> ended = Set.of();
  private boolean engineUnreachable;

  SimTable(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
    this.standalone =
        new SimStandaloneContainers(
            world, host, () -> fence.map(at -> new DesiredNetworks(at.swarm(), host.id(), rows)));
  }

  public SimStandaloneContainers standalone() {
    return standalone;
  }

  NetworkTable rows() {
    return rows;
  }

  /** The table on the disk takes effect unless a leader soon sends another. */
  public void start() {
    if (host.kernel().onDisk().isPresent()) {
      host.later(FOR_A_LEADER, () -> apply(desired.or(host.kernel()::onDisk)));
    }
  }

  /** Corrects the table with local facts: ended tasks, and whether the engine is unusable. */
  void correct(Set<String> nowEnded, boolean nowUnreachable) {
    if (!nowEnded.equals(ended) || nowUnreachable != engineUnreachable) {
      ended = nowEnded;
      engineUnreachable = nowUnreachable;
      apply(desired);
    }
  }

  private void apply(Optional<DesiredNetworks> told) {
    desired = told;
    desired.ifPresent(one -> host.kernel().apply(one, ended, engineUnreachable));
  }

  /** The digest for a session. Unlike a real agent it offers a small table, too. */
  Optional<TableDigest> offer() {
    offered = rows;
    return Optional.of(rows).filter(held -> !held.equals(NetworkTable.EMPTY)).map(TableDigest::of);
  }

  public int nodes() {
    return rows.nodes().size();
  }

  void sessionStarted() {
    hasWhole = false;
    streamed = offered;
  }

  /** Unpacks a stream message, whether or not the agent will accept it. */
  ManagerMessage expanded(ManagerMessage sent) {
    ManagerMessage message = Packing.expand(sent, streamed);
    if (message instanceof ManagerMessage.Networks news) {
      streamed = news.appliedTo(streamed);
    }
    return message;
  }

  /** Returns the network report. Managers' hosts conflict with ingress's first subnet. */
  public Optional<NetworkReport> report() {
    if (!world.hasNetworks()) {
      return Optional.empty();
    }
    NetworkReport report =
        NetworkFixtures.report(host.name()).withApplied(applied).withLeases(standalone.claims());
    return Optional.of(
        host.name().startsWith("m")
            ? report.withAddress(report.address() + "0").withUsed(List.of("10.0.0.0/24"))
            : report);
  }

  /** Applies a table message. Returns false for a delta that precedes the full table. */
  public boolean receive(ManagerMessage.Networks sent, Runnable hurry) {
    ManagerMessage.Networks news = sent.kept().isEmpty() ? sent : sent.completedFrom(offered);
    hasWhole |= news.whole();
    if (!hasWhole) {
      return false;
    }
    world
        .invariants()
        .require(
            fence.filter(news.fence()::isBelow).isEmpty(),
            () -> host + " takes the table of " + news.fence() + " after " + fence);
    fence = Optional.of(news.fence());
    rows = (news.whole() ? NetworkTable.EMPTY : rows).apply(news.put(), news.removed());
    List<MemberRow.Address> addresses =
        rows.members().stream().flatMap(member -> member.addresses().stream()).toList();
    world
        .invariants()
        .require(
            Set.copyOf(addresses).size() == addresses.size(),
            () -> host + " has an address twice: " + addresses);
    DesiredNetworks told = new DesiredNetworks(news.fence().swarm(), host.id(), rows);
    host.later(
        APPLY_TAKES,
        () -> {
          if (desired.isEmpty() || !world.has(Bug.TABLE_CONFIRMED_NOT_APPLIED) || news.whole()) {
            apply(Optional.of(told));
          }
          applied = news.fence().index();
          if (!news.unhurried()) {
            hurry.run();
          }
        });
    return true;
  }
}
