package dev.waggle.agent.core.localnet;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Machine;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.ServiceRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The targets of one published port.
 *
 * @param service the service's name
 * @param targets the tasks that take new clients
 * @param hasTasks whether any task has the port, serving or not; if so, clients wait for one
 */
public record Forwarding(String service, List<Target> targets, boolean hasTasks) {
  /** For a port that is no longer published. */
  public static final Forwarding NOWHERE = new Forwarding("", List.of(), false);

  /** The listening address of one of a swarm's published ports. */
  public record ListenPort(ClusterId swarm, PortProtocol protocol, String address, int port) {
    @Override
    public String toString() {
      return port + "/" + protocol.apiName();
    }
  }

  /** A task's address on ingress, and its port. */
  public record Target(String ip, int port) {}

  /**
   * Returns all ports to forward. A node with a loopback address binds them on 127.0.0.1 only.
   *
   * @param readyTasks ids of the tasks that have finished connecting to their networks
   */
  public static Map<ListenPort, Forwarding> of(
      DesiredNetworks desired, List<NetworkId> ingress, Set<String> readyTasks) {
    String address = Machine.isOnLoopback(desired) ? "127.0.0.1" : "0.0.0.0";
    List<MemberRow> tasks = Machine.tasks(desired);
    Map<ListenPort, Forwarding> all = new HashMap<>();
    for (ServiceRow service : desired.table().services()) {
      service.forEachPort((port, loopback) -> {
        if (port.protocol() != PortProtocol.SCTP) {
          List<MemberRow> own =
              tasks.stream().filter(t -> t.service().equals(Optional.of(service.id()))).toList();
          List<Target> targets =
              own.stream()
                  .filter(t ->
                      t.trafficState() == MemberRow.TrafficState.SERVING
                          && readyTasks.contains(t.id()))
                  .flatMap(task -> targets(task, ingress, port))
                  .toList();
          all.put(
              new ListenPort(
                  desired.swarm(), port.protocol(), loopback.orElse(address), port.published()),
              new Forwarding(service.name(), targets, !own.isEmpty()));
        }
      });
    }
    return all;
  }

  /** During an update old and new tasks may listen on different ports. */
  private static Stream<Target> targets(MemberRow task, List<NetworkId> ingress, MeshPort port) {
    return task.ports().stream()
        .filter(own -> own.protocol() == port.protocol() && own.published() == port.published())
        .flatMap(own ->
            ingress.stream()
                .flatMap(id -> task.addressOn(id).stream())
                .map(ip -> new Target(ip, own.target())));
  }
}
