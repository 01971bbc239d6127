package dev.waggle.manager.adapter.gate;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.json.FilterJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.network.NetworkCommands;
import dev.waggle.manager.core.query.NetworkList;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.net.OverlayLabels;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A local client's request below {@code /networks}, where the host's and the swarm's are one list.
 */
final class NetworkRequest {
  private final NetworkSources sources;
  private final NetworkSearch search;
  private final String target;
  private final byte[] body;
  private final Onward toEngine;

  NetworkRequest(NetworkSources sources, String target, byte[] body) {
    this.sources = sources;
    this.search = new NetworkSearch(sources, target.substring(0, target.indexOf("/networks")));
    this.target = target;
    this.body = body;
    this.toEngine = new Onward.ToEngine(target, body);
  }

  /**
   * Never fails: a refusal is an answer.
   *
   * @param path the segments after {@code networks}
   */
  CompletableFuture<Onward> decide(String method, List<String> path) {
    return completedFuture(path)
        .thenCompose(below -> dispatch(method, below))
        .exceptionally(Onward::failed);
  }

  private CompletableFuture<Onward> dispatch(String method, List<String> path) {
    if (path.isEmpty()) {
      return method.equals("GET") ? list() : completedFuture(toEngine);
    }
    String first = path.get(0);
    if (method.equals("POST") && path.equals(List.of("create"))) {
      return create();
    }
    if (method.equals("POST") && path.equals(List.of("prune"))) {
      return new NetworkPrune(sources, search.version()).prune(filters());
    }
    return switch (method + " /" + String.join("/", path.subList(1, path.size()))) {
      case "GET /" -> inspect(first);
      case "DELETE /" -> remove(first);
      case "POST /connect" ->
          new GuestRequest(sources)
              .admit(first, Tree.parse(body).get("EndpointConfig"))
              .thenApply(standIn -> at(standIn, "/connect"));
      case "POST /disconnect" -> search.find(first).thenApply(this::disconnect);
      default -> completedFuture(toEngine);
    };
  }

  private CompletableFuture<Onward> list() {
    if (sources.swarm().isEmpty()) {
      return completedFuture(toEngine);
    }
    Map<String, List<String>> filters = filters();
    String asked = search.version() + "/networks" + NetworkSearch.query(filters);
    CompletableFuture<DockerAnswer> ofHost = sources.engine(HttpMethod.GET, asked);
    return sources
        .read(asked)
        .thenCompose(swarm -> ofHost.thenCompose(host -> merged(host, swarm, filters)));
  }

  private CompletableFuture<Onward> merged(
      DockerAnswer host, DockerAnswer swarm, Map<String, List<String>> filters) {
    // A manager deploys and removes stacks while its engine is away.
    if (host.status() != 200 && !(host.status() == 502 && swarm.status() == 200)) {
      throw new Onward.Stop(host);
    }
    List<Object> shown = new ArrayList<>();
    search.hostsOwn(ListedNetwork.listed(host)).forEach(network -> shown.add(network.json()));
    if (swarm.status() == 200) {
      shown.addAll(Tree.parseList(swarm));
      return completedFuture(Onward.json(shown));
    }
    return search
        .onEngine()
        .thenApply(
            all -> {
              List<NetworkInspect> here =
                  search.standIns(all).stream().map(ListedNetwork::asOfSwarm).toList();
              shown.addAll(NetworkList.of(here, filters, network -> false).orThrow());
              return Onward.json(shown);
            });
  }

  private CompletableFuture<Onward> inspect(String reference) {
    String scope = parameter("scope");
    boolean swarmOnly = scope.equals("swarm");
    return search
        .find(reference, swarmOnly, parameter("verbose"))
        .thenCompose(
            meant -> {
              if (meant instanceof NetworkSearch.OfSwarm found && (swarmOnly || scope.isEmpty())) {
                return withContainers(found);
              }
              if (swarmOnly) {
                throw Onward.Stop.notFound(reference);
              }
              return completedFuture(leftToEngine(meant, reference));
            });
  }

  private CompletableFuture<Onward> withContainers(NetworkSearch.OfSwarm found) {
    if (found.standIn().isEmpty()) {
      return completedFuture(Onward.json(found.network()));
    }
    return sources
        .engine(HttpMethod.GET, path(found.standIn().get().id()))
        .thenApply(
            standIn -> {
              Map<String, @Nullable Object> shown =
                  Tree.parse(EngineJson.api().toJsonBytes(found.network()));
              shown.put("Containers", Tree.object(Tree.parse(standIn).get("Containers")));
              shown.put("Labels", Tree.object(shown.get("Labels")));
              return Onward.json(shown);
            });
  }

  private CompletableFuture<Onward> create() {
    NetworkCreateRequest asked;
    try {
      asked = EngineJson.api().fromJson(body, NetworkCreateRequest.class);
    } catch (MalformedJsonException e) {
      // An engine that takes the body after all would say of an overlay that it is in no swarm.
      boolean overlay =
          new String(body, StandardCharsets.UTF_8).contains('"' + OverlayLabels.DRIVER + '"');
      return completedFuture(
          sources.hasEngine() && !overlay ? toEngine : new Onward.ToLeader(target));
    }
    String name = asked.name().orElse("");
    boolean ofSwarm =
        !asked.configOnly().orElse(false)
            && (asked.driver().orElse("").equals(OverlayLabels.DRIVER)
                || asked.scope().orElse("").equals("swarm"));
    // Each side knows its own names; the gate looks at the other's.
    CompletableFuture<Boolean> taken =
        ofSwarm
            ? search
                .onEngine()
                .thenApply(
                    all ->
                        all.stream().anyMatch(n -> n.swarmId().isEmpty() && n.name().equals(name)))
            : search
                .read(name, "")
                .thenApply(
                    found ->
                        found.status() == 200 && Tree.text(Tree.parse(found), "Name").equals(name));
    return taken.thenApply(
        isTaken -> {
          if (isTaken) {
            throw new Onward.Stop(409, NetworkCommands.nameTaken(name).message());
          }
          return ofSwarm ? new Onward.ToLeader(target) : toEngine;
        });
  }

  private CompletableFuture<Onward> remove(String reference) {
    return search
        .find(reference)
        .thenApply(
            meant ->
                meant instanceof NetworkSearch.OfSwarm found
                    ? new Onward.ToLeader(path(found.network().id()))
                    : leftToEngine(meant, reference));
  }

  private Onward disconnect(NetworkSearch.Meant meant) {
    if (meant instanceof NetworkSearch.Unknown unknown) {
      return at(unknown.leftover(), "/disconnect");
    }
    return meant instanceof NetworkSearch.OfSwarm found
        ? at(found.standIn(), "/disconnect")
        : toEngine;
  }

  /** The engine answers, unless it would take a stand-in for the network. */
  private Onward leftToEngine(NetworkSearch.Meant meant, String reference) {
    if (meant instanceof NetworkSearch.OfHost
        || meant instanceof NetworkSearch.Unknown unknown
            && unknown.leftover().isEmpty()
            && sources.hasEngine()) {
      return toEngine;
    }
    throw Onward.Stop.notFound(reference);
  }

  private Onward at(Optional<ListedNetwork> standIn, String action) {
    return standIn.isEmpty()
        ? toEngine
        : new Onward.ToEngine(path(standIn.get().name()) + action, body);
  }

  private String path(String network) {
    return search.version() + "/networks/" + network;
  }

  private Map<String, List<String>> filters() {
    return FilterJson.parse(parameter("filters"))
        .orElseThrow(() -> new Onward.Stop(400, "invalid filter"));
  }

  private String parameter(String name) {
    try {
      return new QueryStringDecoder(target).parameters().getOrDefault(name, List.of("")).get(0);
    } catch (IllegalArgumentException e) {
      throw new Onward.Stop(400, "the query has a broken percent-encoding");
    }
  }
}
