package dev.waggle.sim;

import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.ManagerMessage;
import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.NetworkReport;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.testing.NetworkFixtures;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An agent's network table: it takes a while to be in effect, and is then reported at once. */
final class SimTable {
  private static final long APPLY_TAKES = 80;

  private final Simulation world;
  private final SimHost host;
  private NetworkTable rows = NetworkTable.EMPTY;
  private Optional<Fence> fence = Optional.empty();
  private boolean hasWhole;
  private long applied;

  SimTable(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
  }

  NetworkTable rows() {
    return rows;
  }

  void sessionStarted() {
    hasWhole = false;
  }

  /** Managers' hosts use the subnet that ingress gets first. */
  Optional<NetworkReport> report() {
    if (!world.hasNetworks()) {
      return Optional.empty();
    }
    NetworkReport report = NetworkFixtures.report(host.name()).withApplied(applied);
    return Optional.of(
        host.name().startsWith("m")
            ? report.withAddress(report.address() + "0").withUsed(List.of("10.0.0.0/24"))
            : report);
  }

  /** Returns false for a change of a table that it does not hold. */
  boolean told(ManagerMessage.Networks news, Runnable inEffect) {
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
    rows = (news.whole() ? NetworkTable.EMPTY : rows).changed(news.put(), news.removed());
    List<MemberRow.Address> addresses =
        rows.members().stream().flatMap(member -> member.addresses().stream()).toList();
    world
        .invariants()
        .require(
            Set.copyOf(addresses).size() == addresses.size(),
            () -> host + " has an address twice: " + addresses);
    host.later(
        APPLY_TAKES,
        () -> {
          applied = news.fence().index();
          inEffect.run();
        });
    return true;
  }
}
