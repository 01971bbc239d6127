package dev.waggle.cli.migrate;

import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.VolumeInspect;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.cluster.ClusterSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The objects of one swarm, Docker's or this one, each kind sorted by name. It is saved in files,
 * so the names of its components are a file format.
 *
 * @param networks the swarm-scoped networks, without the predefined ones
 * @param predefined the names {@code bridge} and {@code host} by their ids in this swarm
 * @param tasks the last task that ran in each slot, for services with volumes or secrets
 * @param volumes the cluster volumes
 */
record Inventory(
    Swarm swarm,
    List<Node> nodes,
    List<NetworkInspect> networks,
    Map<String, String> predefined,
    List<Config> configs,
    List<Secret> secrets,
    List<Service> services,
    List<PlacedTask> tasks,
    List<VolumeInspect> volumes) {

  /** The swarm object, without the join tokens. */
  record Swarm(
      String id,
      Version version,
      ClusterSpec spec,
      List<String> defaultAddrPool,
      long subnetSize,
      long dataPathPort) {
    List<String> pools() {
      return defaultAddrPool.isEmpty() ? List.of("10.0.0.0/8") : defaultAddrPool;
    }

    long poolPrefix() {
      return subnetSize == 0 ? 24 : subnetSize;
    }
  }

  record PlacedTask(String service, String hostname, String container, boolean running) {}

  /** Names are unique without regard to case, in both swarms. */
  Optional<Service> service(String name) {
    return services.stream().filter(one -> one.name().equalsIgnoreCase(name)).findFirst();
  }

  Optional<NetworkInspect> network(String name) {
    return networks.stream().filter(one -> one.name().equalsIgnoreCase(name)).findFirst();
  }

  Optional<NetworkInspect> ingress() {
    return networks.stream().filter(NetworkInspect::ingress).findFirst();
  }

  Optional<Config> config(String name) {
    return configs.stream()
        .filter(one -> one.spec().nameOrEmpty().equalsIgnoreCase(name))
        .findFirst();
  }

  Optional<Secret> secret(String name) {
    return secrets.stream()
        .filter(one -> one.spec().nameOrEmpty().equalsIgnoreCase(name))
        .findFirst();
  }

  List<Node> allNamed(String hostname) {
    return nodes.stream().filter(node -> node.hostname().equalsIgnoreCase(hostname)).toList();
  }

  /** Prefers nodes that are not Down, because a machine that rejoined has two node entries. */
  List<Node> nodesNamed(String hostname) {
    List<Node> named = allNamed(hostname);
    List<Node> alive = named.stream().filter(node -> !isDown(node)).toList();
    return alive.isEmpty()
        ? named.stream().max(Comparator.comparing(Node::createdAt)).stream().toList()
        : alive;
  }

  List<PlacedTask> tasksOf(Service service) {
    return tasks.stream().filter(task -> task.service().equals(service.name())).toList();
  }

  static boolean isDown(Node node) {
    return node.status().state() == NodeState.DOWN;
  }
}
