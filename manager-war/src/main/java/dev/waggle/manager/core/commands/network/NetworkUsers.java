package dev.waggle.manager.core.commands.network;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.manager.core.state.lookup.StandaloneAttachments;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The services, tasks and containers that use networks, found in one pass over the state. */
public final class NetworkUsers {
  /** The first user of each network, by network id. */
  private final Map<String, String> users = new TreeMap<>();

  private final Optional<Service> ingressUser;

  public NetworkUsers(ClusterState state) {
    state.services().stream().forEach(this::add);
    state.tasks().stream().forEach(task -> add(state, task));
    state.nodes().stream().forEach(this::addStandaloneContainers);
    ingressUser = state.services().stream().filter(NetworkUsers::usesIngress).findFirst();
  }

  private void add(Service service) {
    Stream.concat(
            service.spec().taskTemplateOrEmpty().networksOrEmpty().stream(),
            service.spec().networks().orElse(List.of()).stream())
        .flatMap(config -> config.target().stream())
        .forEach(id -> users.putIfAbsent(id, "service " + service.id()));
  }

  /** Tasks of a removed service do not count: {@code stack rm} removes the networks right after. */
  private void add(ClusterState state, Task task) {
    if (task.desiredState().isAfter(TaskState.COMPLETE)
        || task.state().isTerminal()
        || task.serviceId().flatMap(state.services()::get).isEmpty()) {
      return;
    }
    task.attachmentsOrEmpty()
        .forEach(attachment -> users.putIfAbsent(attachment.network().key(), "task " + task.id()));
  }

  private void addStandaloneContainers(Node node) {
    for (NodeNetwork.StandaloneContainer container : StandaloneAttachments.of(node)) {
      String user = "container " + container.id().substring(0, 12) + " on node " + node.hostname();
      container.addresses().forEach(address -> users.putIfAbsent(address.network().value(), user));
    }
  }

  private static boolean usesIngress(Service service) {
    return service.spec().endpointSpec().orElse(EndpointSpec.EMPTY).needsIngress();
  }

  /** Returns Docker's message for why the network cannot be removed; empty if it can. */
  public Optional<String> whyInUse(Network network) {
    if (PredefinedNetworks.isPredefined(network)) {
      return Optional.of(
          "network "
              + network.id()
              + " ("
              + network.name()
              + ") is a swarm predefined network and cannot be removed");
    }
    if (network.spec().isIngress() && ingressUser.isPresent()) {
      return Optional.of(
          "ingress network cannot be removed because service "
              + ingressUser.get().id()
              + " depends on it");
    }
    return Optional.ofNullable(users.get(network.key()))
        .map(user -> "network " + network.id() + " is in use by " + user);
  }
}
