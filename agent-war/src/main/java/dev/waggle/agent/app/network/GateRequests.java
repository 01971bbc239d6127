package dev.waggle.agent.app.network;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.gate.GateSocket.Answer;
import dev.waggle.agent.adapter.gate.GateSocket.Endpoint;
import dev.waggle.agent.core.lease.AttachAnswer;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Network;
import dev.waggle.node.AgentSocket;
import dev.waggle.node.AgentSocket.Attached;
import dev.waggle.node.AgentSocket.Starting;
import dev.waggle.protocol.network.Attach;
import dev.waggle.protocol.network.Attach.Step;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Answers the network requests of the gate, this node's Docker API proxy.
 *
 * @param provider creates a network with a local driver; throws {@link EngineFailure}
 */
public record GateRequests(
    NetworkCoordinator coordinator, LeaseReconciler leases, Consumer<Network> provider) {
  /** The same as Docker's timeout for a network attachment. */
  private static final Duration BRIDGE_TIMEOUT = Duration.ofSeconds(20);

  /** The longest that an unresponsive node may delay a container's start. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

  /** Returns the handlers, by the paths of {@link AgentSocket}. */
  public Map<String, Endpoint> endpoints() {
    return Map.of(
        AgentSocket.TABLE,
        _ -> Answer.ok(coordinator.heldTable()),
        AgentSocket.NETWORKS,
        _ ->
            Answer.ok(
                NetworkTable.EMPTY
                    .withNetworks(coordinator.heldTable().networks())
                    .withLocalNetworks(coordinator.heldTable().localNetworks())),
        AgentSocket.PROVIDE,
        body -> createLocal(EngineJson.log().fromJson(body, AgentSocket.Provide.class).network()),
        AgentSocket.ATTACH,
        body -> attach(EngineJson.log().fromJson(body, Attach.class)),
        AgentSocket.NAMES,
        _ -> Answer.ok(Map.of("ready", coordinator.awaitContainers(START_TIMEOUT))),
        AgentSocket.STARTING,
        body -> onStarting(EngineJson.log().fromJson(body, Starting.class)),
        AgentSocket.STARTED,
        body -> onStarted(EngineJson.log().fromJson(body, Starting.class)),
        AgentSocket.DONE,
        body -> completeTicket(EngineJson.log().fromJson(body, Attached.class)));
  }

  private Answer attach(Attach attach) throws InterruptedException {
    String ticket = UUID.randomUUID().toString().replace("-", "");
    AttachAnswer admission = leases.admit(ticket, attach);
    if (admission instanceof AttachAnswer.Refused refused) {
      return Answer.error(refused.status(), refused.message());
    }
    // If the bridge exists, attach despite a mesh fault: the container may need only local peers.
    boolean hasBridge = leases.hasBridge(attach.network());
    Optional<String> fault =
        coordinator.awaitBridge(attach.network(), hasBridge ? START_TIMEOUT : BRIDGE_TIMEOUT);
    if (fault.isPresent() && !hasBridge) {
      leases.complete(ticket);
      return Answer.error(
          503, "Could not attach to network " + nameOf(attach) + ": " + fault.get());
    }
    Optional<String> ip = ((AttachAnswer.Granted) admission).ip();
    if (attach.step() != Step.CREATE && ip.isPresent()) {
      coordinator.awaitRoutes(attach.network(), ip.get(), START_TIMEOUT);
    }
    return Answer.ok(new Attached(ticket, ip));
  }

  private Answer createLocal(NetworkId id) {
    Optional<Network> match =
        coordinator.heldTable().localNetworks().stream()
            .filter(network -> network.id().equals(id))
            .findFirst();
    if (match.isEmpty()) {
      return Answer.error(404, "network " + id + " not found");
    }
    try {
      provider.accept(match.get());
      return Answer.ok(Map.of());
    } catch (EngineFailure e) {
      return Answer.error(
          500, "Could not attach to network " + match.get().name() + ": " + e.text());
    }
  }

  private Answer onStarting(Starting start) throws InterruptedException {
    coordinator.expect(start.container(), start.pid());
    return Answer.ok(Map.of("ready", coordinator.awaitContainers(START_TIMEOUT)));
  }

  private Answer onStarted(Starting start) {
    coordinator.onStarted(start.container());
    return Answer.ok(Map.of());
  }

  private Answer completeTicket(Attached attached) {
    leases.complete(attached.ticket());
    return Answer.ok(Map.of());
  }

  private String nameOf(Attach attach) {
    return coordinator.heldTable().networks().stream()
        .filter(row -> row.id().equals(attach.network()))
        .findFirst()
        .map(NetworkRow::name)
        .orElse(attach.network().value());
  }
}
