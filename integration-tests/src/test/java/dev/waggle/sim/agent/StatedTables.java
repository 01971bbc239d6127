package dev.waggle.sim.agent;

import static dev.waggle.testing.NetworkFixtures.addresses;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.object.Service;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Compares the table that each node has gathered, change by change, with the state. */
public final class StatedTables {
  private StatedTables() {}

  public static void await(Simulation world) {
    world.await(
        "tables as the state has them",
        Budgets.STUCK + Budgets.ATTEMPTS,
        () ->
            world.hosts().stream()
                .allMatch(host ->
                    host.agent()
                        .filter(agent -> fits(agent.table().rows(), world.state(), host.id()))
                        .isPresent()));
  }

  /** Compares a table with the state. All tasks are on ingress, so each node has them all. */
  private static boolean fits(NetworkTable table, ClusterState state, NodeId node) {
    Set<NetworkId> networks =
        new TreeSet<>(state.allocations().overlaysOnAllNodes().keys().toList());
    state
        .tasksOn(node)
        .forEach(task -> task.attachmentsOrEmpty().forEach(on -> networks.add(on.network().id())));
    List<String> members =
        state.tasks().stream()
            .filter(task -> !addresses(task).isEmpty())
            .map(task ->
                task.key()
                    + addresses(task).stream().map(Ipv4::withoutLength).toList()
                    + MemberRow.TrafficState.SERVING)
            .toList();
    return table.networks().stream().map(NetworkRow::id).toList().equals(List.copyOf(networks))
        && table.nodes().stream()
            .filter(NodeRow::reachable)
            .map(NodeRow::id)
            .toList()
            .equals(state.nodes().keys().toList())
        && table.services().stream()
            .map(ServiceRow::name)
            .toList()
            .equals(
                state.services().stream()
                    .map(Service::name)
                    .filter(name -> name.startsWith("app"))
                    .toList())
        && table.members().stream()
            .map(row ->
                row.id()
                    + row.addresses().stream().map(MemberRow.Address::ip).toList()
                    + row.trafficState())
            .toList()
            .equals(members);
  }
}
