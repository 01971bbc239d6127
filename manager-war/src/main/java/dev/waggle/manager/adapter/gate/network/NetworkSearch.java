package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.api.NetworkInspect;
import io.netty.handler.codec.http.HttpMethod;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Resolves a network reference by full id, then name, then id prefix. The host's networks take
 * precedence over the swarm's, so they work without a leader. A backing network is the engine
 * network that implements a swarm network.
 *
 * @param version the version prefix of the client's request, such as {@code /v1.41}
 */
record NetworkSearch(Upstreams upstreams, String version) {
  /** The shortest id prefix that matches a backing network, so that a name like "db" is no id. */
  static final int SHORT_ID = 12;

  sealed interface NetworkMatch {}

  /** A network of the host, or several: the engine decides. */
  record OfHost() implements NetworkMatch {}

  /**
   * A network of the swarm.
   *
   * @param backingNetwork the engine's network that implements it; empty while there is none
   */
  record OfSwarm(NetworkInspect network, Optional<ListedNetwork> backingNetwork)
      implements NetworkMatch {}

  /**
   * A network that this node does not know.
   *
   * @param leftover a backing network that the engine would match, such as that of a removed
   *     network
   */
  record Unknown(Optional<ListedNetwork> leftover) implements NetworkMatch {}

  static NetworkSearch of(ApiRequest request) {
    return new NetworkSearch(request.upstreams(), request.version());
  }

  /** The path of a network, in the client's version. */
  String path(String network) {
    return version + "/networks/" + network;
  }

  /** Passes the request to the engine, unless the engine would match a backing network. */
  NextHop leaveToEngine(NetworkMatch match, String reference) {
    if (match instanceof OfHost
        || match instanceof Unknown unknown
            && unknown.leftover().isEmpty()
            && upstreams.hasEngine()) {
      return new NextHop.Unchanged();
    }
    throw notFound(reference);
  }

  static Refusal notFound(String network) {
    return new Refusal(404, "network " + network + " not found");
  }

  /** The engine's networks, backing networks included; none if it does not answer. */
  List<ListedNetwork> listEngine() {
    return ListedNetwork.parseAll(upstreams.engine(HttpMethod.GET, "/networks"));
  }

  NetworkMatch find(String reference) {
    return find(reference, false, "");
  }

  /**
   * Throws a {@link Refusal} if the reference is ambiguous or a manager refuses the request.
   *
   * @param verbose the client's parameter of that name
   */
  NetworkMatch find(String reference, boolean swarmOnly, String verbose) {
    List<ListedNetwork> all = listEngine();
    List<ListedNetwork> local = swarmOnly ? List.of() : hostNetworks(all);
    if (local.stream().anyMatch(n -> n.id().equals(reference) || n.name().equals(reference))) {
      return new OfHost();
    }
    long prefixMatches = local.stream().filter(n -> n.id().startsWith(reference)).count();
    NetworkMatch match = findInSwarm(reference, backingNetworks(all), verbose);
    return refuseUnknownIfStarting(choose(match, reference, prefixMatches), reference);
  }

  /** Answers 503 instead of "not found" while this manager's state has not caught up. */
  private NetworkMatch refuseUnknownIfStarting(NetworkMatch match, String reference) {
    if (match instanceof Unknown && upstreams.isStarting()) {
      throw new Refusal(
          503,
          "cannot look up network "
              + reference
              + ": this manager has not reached a leader since its start. Try again, or see \"docker"
              + " info\"");
    }
    return match;
  }

  /** Chooses between the swarm's result and {@code prefixMatches} id prefix matches on the host. */
  private static NetworkMatch choose(NetworkMatch result, String reference, long prefixMatches) {
    if (prefixMatches == 0) {
      return result;
    }
    if (!(result instanceof OfSwarm found)) {
      return new OfHost();
    }
    if (found.network().name().equals(reference)) {
      return found;
    }
    throw ambiguous(reference, prefixMatches + 1);
  }

  List<ListedNetwork> hostNetworks(List<ListedNetwork> all) {
    return all.stream().filter(network -> !network.isBackingNetworkFor(upstreams.swarm())).toList();
  }

  List<ListedNetwork> backingNetworks(List<ListedNetwork> all) {
    return all.stream().filter(network -> network.isBackingNetworkFor(upstreams.swarm())).toList();
  }

  private NetworkMatch findInSwarm(
      String reference, List<ListedNetwork> backingNetworks, String verbose) {
    DockerAnswer answer = readFromSwarm(reference, verbose);
    return switch (answer.status()) {
      case 200, 400 -> match(answer, reference, backingNetworks);
      // The reference may be a backing network's id or name, so retry with its swarm id.
      case 404 ->
          match(
              backingNetwork(reference, backingNetworks)
                  .map(known -> readFromSwarm(known.swarmId(), verbose))
                  .orElse(answer),
              reference,
              backingNetworks);
      default -> withoutManager(answer, reference, backingNetworks);
    };
  }

  private NetworkMatch withoutManager(
      DockerAnswer failure, String reference, List<ListedNetwork> backingNetworks) {
    KnownOverlays known = KnownOverlays.of(upstreams);
    return backingNetwork(reference, backingNetworks)
        .map(backing ->
            known
                .named(reference)
                .filter(n -> !backing.isOverlay() || !n.id().equals(backing.swarmId())))
        .orElseGet(() -> known.find(reference))
        .<NetworkMatch>map(
            network -> new OfSwarm(network, backingNetwork(network.id(), backingNetworks)))
        .orElseGet(() -> match(failure, reference, backingNetworks));
  }

  DockerAnswer readFromSwarm(String reference, String verbose) {
    // No swarm name or id has other characters, and a server might read them as a path.
    return reference.matches("[\\w-]{1,100}")
        ? upstreams.read(
            version + "/networks/" + reference + "?scope=swarm&verbose=" + encoded(verbose))
        : new DockerAnswer(404, "");
  }

  private static NetworkMatch match(
      DockerAnswer answer, String reference, List<ListedNetwork> backingNetworks) {
    if (answer.status() == 200) {
      NetworkInspect network = EngineJson.api().fromJson(answer.body(), NetworkInspect.class);
      return new OfSwarm(network, backingNetwork(network.id(), backingNetworks));
    }
    if (answer.status() == 400) {
      throw new Refusal(answer);
    }
    Optional<ListedNetwork> backingNetwork = backingNetwork(reference, backingNetworks);
    return answer.status() == 404 || backingNetwork.isEmpty()
        ? new Unknown(
            backingNetwork.or(() ->
                backingNetworks.stream().filter(n -> n.id().startsWith(reference)).findFirst()))
        : new OfSwarm(backingNetwork.get().toInspect(), backingNetwork);
  }

  /**
   * Finds a backing network. Of two with one name, the older is a leftover of a removed network.
   */
  private static Optional<ListedNetwork> backingNetwork(
      String reference, List<ListedNetwork> backingNetworks) {
    Optional<ListedNetwork> named =
        backingNetworks.stream()
            .filter(n -> n.swarmName().equals(reference) || n.name().equals(reference))
            .max(Comparator.comparing(ListedNetwork::created));
    List<ListedNetwork> prefixMatches =
        backingNetworks.stream()
            .filter(n ->
                n.swarmId().startsWith(reference)
                    || reference.length() >= SHORT_ID && n.id().startsWith(reference))
            .toList();
    if (named.isEmpty() && prefixMatches.size() > 1) {
      throw ambiguous(reference, prefixMatches.size());
    }
    return named.or(() -> prefixMatches.stream().findFirst());
  }

  private static Refusal ambiguous(String reference, long matches) {
    return new Refusal(
        400,
        "network "
            + reference
            + " is ambiguous ("
            + matches
            + " matches found based on ID prefix)");
  }

  static String query(Map<String, List<String>> filters) {
    return "?filters=" + encoded(EngineJson.api().toJson(filters));
  }

  private static String encoded(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }
}
