package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Machine;
import dev.waggle.agent.core.network.Site;
import dev.waggle.model.id.NetworkId;
import java.util.HashMap;
import java.util.Map;

/** The addresses that the engine has really given to the running tasks of this machine. */
final class EngineAudit {
  private final EngineQuestions questions;
  private final ContainerOwners owners;

  EngineAudit(EngineQuestions questions, ContainerOwners owners) {
    this.questions = questions;
    this.owners = owners;
  }

  /**
   * Asks nothing while the machine has no task on an overlay.
   *
   * @param overlays by the names of the engine's networks
   */
  Audit ofTasks(Site site, Map<String, NetworkId> overlays) {
    if (Machine.tasks(site).isEmpty()) {
      return Audit.CLEAN;
    }
    Map<String, Map<NetworkId, Audit.Endpoint>> running = new HashMap<>();
    for (JsonNode listed : questions.runningContainers()) {
      ContainerName.taskOf(listed)
          .filter(task -> owners.isOf(task, listed))
          .ifPresent(task -> running.put(task.task().value(), endpoints(listed, overlays)));
    }
    return Audit.ofTasks(site.table(), running);
  }

  private static Map<NetworkId, Audit.Endpoint> endpoints(
      JsonNode listed, Map<String, NetworkId> overlays) {
    Map<NetworkId, Audit.Endpoint> endpoints = new HashMap<>();
    for (Map.Entry<String, JsonNode> held : ContainerEndpoint.allOf(listed).properties()) {
      NetworkId network = overlays.get(held.getKey());
      if (network != null) {
        endpoints.put(network, ContainerEndpoint.addressesOf(held.getValue()));
      }
    }
    return endpoints;
  }
}
