package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.id.NetworkId;
import dev.waggle.node.AgentSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Has the agent create an attachable swarm network with a local driver on the host's engine. */
record LocalDriverNetworks(Upstreams upstreams) {
  private static final Duration POLL = Duration.ofMillis(200);

  /** How long it may take until the leader has told the agent about a new network. */
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(5);

  /** Asks the agent even if the engine has the network, so that the agent does not remove it. */
  CompletableFuture<ListedNetwork> provide(NetworkInspect network) {
    return provide(network, Duration.ZERO);
  }

  private CompletableFuture<ListedNetwork> provide(NetworkInspect network, Duration waited) {
    return upstreams
        .agent(AgentSocket.PROVIDE, new AgentSocket.Provide(new NetworkId(network.id())))
        .thenCompose(answer -> {
          if (answer.status() == 500) {
            throw new Refusal(answer);
          }
          return new NetworkSearch(upstreams, "").listEngine();
        })
        .thenCompose(all ->
            all.stream()
                .filter(backingNetwork -> backingNetwork.swarmId().equals(network.id()))
                .findFirst()
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> retry(network, waited)));
  }

  private CompletableFuture<ListedNetwork> retry(NetworkInspect network, Duration waited) {
    if (waited.compareTo(PROPAGATION_TIMEOUT) >= 0) {
      throw new Refusal(
          503,
          "Could not attach to network "
              + network.name()
              + ": the leader has not told this node of it. Check that the leader is reachable and"
              + " upgraded");
    }
    return upstreams.pause(POLL).thenCompose(_ -> provide(network, waited.plus(POLL)));
  }
}
