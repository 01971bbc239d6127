package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.node.AgentSocket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up swarm networks without a leader: in this node's replica of the state, in its agent's
 * table, and in a cache that maps the engine's network ids to them. Thread-safe.
 */
public final class KnownNetworks {
  /** Ids are cached because events and stopped containers refer to removed networks. */
  private static final int MAX_IDS = 4_096;

  private static final int ENGINE_ID_LENGTH = 64;

  private final Map<String, Optional<SwarmNetwork>> byEngineId = new LinkedHashMap<>(16, 1, true);
  private String cachedSwarmId = "";
  private volatile Supplier<Optional<ClusterState>> state = Optional::empty;

  /**
   * @param replica empty on a worker; must not block
   */
  public void setStateSource(Supplier<Optional<ClusterState>> replica) {
    state = replica;
  }

  /** Returns the networks of a task on any node; empty unless this manager knows the task. */
  Optional<List<SwarmNetwork>> ofTask(String id) {
    if (!Ids.isWellFormed(id)) {
      return Optional.empty();
    }
    return state
        .get()
        .flatMap(known -> known.tasks().get(new TaskId(id)))
        .map(task -> convert(task.attachmentsOrEmpty().stream().map(NetworkAttachment::network)));
  }

  /** Returns all swarm networks that this node knows, whether or not the engine has them. */
  List<SwarmNetwork> all(Upstreams upstreams) {
    return state
        .get()
        .map(known -> convert(known.networks().stream()))
        .orElseGet(() ->
            TableNetworks.of(upstreams, AgentSocket.NETWORKS).table().networks().stream()
                .map(SwarmNetwork::of)
                .toList());
  }

  private static List<SwarmNetwork> convert(Stream<Network> networks) {
    return networks
        .filter(it -> !PredefinedNetworks.isPredefined(it))
        .map(SwarmNetwork::of)
        .toList();
  }

  /** A lookup for one answer or event. It lists the engine's networks once at most. */
  public Lookup lookup(Upstreams upstreams) {
    return new Lookup(upstreams);
  }

  private synchronized Optional<Optional<SwarmNetwork>> cached(String swarm, String engineId) {
    return swarm.equals(cachedSwarmId)
        ? Optional.ofNullable(byEngineId.get(engineId))
        : Optional.empty();
  }

  private synchronized void putInCache(
      String swarm, String engineId, Optional<SwarmNetwork> swarmNetwork) {
    if (!swarm.equals(cachedSwarmId)) {
      cachedSwarmId = swarm;
      byEngineId.clear();
    }
    if (!engineId.isEmpty() && engineId.length() <= ENGINE_ID_LENGTH) {
      byEngineId.put(engineId, swarmNetwork);
    }
    if (byEngineId.size() > MAX_IDS) {
      byEngineId.remove(byEngineId.keySet().iterator().next());
    }
  }

  /** Maps the engine's networks to the swarm's. One call at a time; none blocks. */
  public final class Lookup {
    private final Upstreams upstreams;
    private final Optional<String> swarm;
    private @Nullable List<ListedNetwork> listing;

    private Lookup(Upstreams upstreams) {
      this.upstreams = upstreams;
      this.swarm = upstreams.swarm();
    }

    /** Caches the engine's network ids, so that they still resolve after a network's removal. */
    public void warmCache() {
      if (swarm.isPresent()) {
        CompletableFuture<?> unused = upstreams.fork(this::list);
      }
    }

    /**
     * Returns the swarm network behind an engine network; empty for a network of the host.
     *
     * @param id empty for a container that has never started
     */
    public CompletableFuture<Optional<SwarmNetwork>> find(String id, String name) {
      if (swarm.isEmpty()) {
        return completedFuture(Optional.empty());
      }
      return cached(swarm.get(), id)
          .map(CompletableFuture::completedFuture)
          .orElseGet(() -> upstreams.fork(() -> find(id, name, list())));
    }

    /** Matches by id, then by name: a container resolves its network by name at each start. */
    private Optional<SwarmNetwork> find(String id, String name, List<ListedNetwork> onEngine) {
      Optional<SwarmNetwork> found =
          onEngine.stream()
              .filter(network -> network.id().equals(id))
              .findFirst()
              .or(() ->
                  onEngine.stream().filter(network -> network.name().equals(name)).findFirst())
              .map(this::swarmNetwork)
              .orElseGet(() ->
                  SwarmNetwork.byEngineName(name, all(upstreams))
                      .or(() -> SwarmNetwork.fromEncodedName(name)));
      // An empty list means that the engine did not answer, so cache nothing.
      if (!onEngine.isEmpty()) {
        putInCache(swarm.orElse(""), id, found);
      }
      return found;
    }

    private List<ListedNetwork> list() {
      if (listing == null) {
        try {
          listing = new NetworkSearch(upstreams, "").listEngine();
        } catch (RuntimeException _) {
          listing = List.of(); // the answer is unreadable
        }
        listing.forEach(it -> putInCache(swarm.orElse(""), it.id(), swarmNetwork(it)));
      }
      return listing;
    }

    private Optional<SwarmNetwork> swarmNetwork(ListedNetwork network) {
      return network.isBackingNetworkFor(swarm)
          ? Optional.of(SwarmNetwork.of(network))
          : Optional.empty();
    }
  }
}
