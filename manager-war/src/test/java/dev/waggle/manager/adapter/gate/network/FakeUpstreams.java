package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.manager.adapter.gate.upstream.WithoutEngine;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.net.OverlayLabels;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.util.concurrent.Future;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** An engine and managers that answer at once from lists, without filtering. */
public final class FakeUpstreams implements Upstreams {
  final List<Object> onEngine = new ArrayList<>();
  final List<NetworkInspect> inSwarm = new ArrayList<>();
  final List<String> asked = new ArrayList<>();
  final List<String> sent = new ArrayList<>();
  final Map<String, String> inspected = new HashMap<>();
  Function<String, Optional<DockerAnswer>> writes = _ -> Optional.empty();
  boolean manager = true;
  boolean starting;
  boolean leaderAnswers = true;
  Optional<CompletableFuture<DockerAnswer>> slowLeader = Optional.empty();
  boolean engineAnswers = true;
  boolean engine = true;
  Runnable meanwhile = () -> {};
  Runnable whenReplicaAsked = () -> {};
  BiFunction<String, Object, DockerAnswer> agent = (_, _) -> DockerAnswer.error(502, "away");

  static Map<String, Object> own(String name, String id) {
    return new HashMap<>(
        Map.of("Name", name, "Id", id, "Created", "2026-01-01T10:00:00+01:00", "Driver", "bridge"));
  }

  /** Returns the engine network NAME-x that implements the swarm network NAME, id swNAME. */
  static Map<String, Object> backingNetwork(String name, String... otherLabels) {
    Map<String, String> labels =
        new HashMap<>(
            Map.of(
                OverlayLabels.NETWORK,
                "sw" + name,
                OverlayLabels.NAME,
                name,
                OverlayLabels.SWARM,
                "ours",
                OverlayLabels.MODE,
                "mesh",
                OverlayLabels.ATTACHABLE,
                "true"));
    for (int i = 0; i < otherLabels.length; i += 2) {
      labels.put(otherLabels[i], otherLabels[i + 1]);
    }
    Map<String, Object> network = own(name + "-x", "db0123456789" + name);
    network.put("Labels", labels);
    network.put("Containers", Map.of("c1", Map.of("Name", "web.1")));
    network.put(
        "IPAM",
        Map.of(
            "Config",
            List.of(
                Map.of(
                    "Subnet", "10.0.4.0/22", "Gateway", "10.0.4.1", "IPRange", "10.0.7.248/29"))));
    return network;
  }

  static NetworkInspect ofSwarm(String name) {
    return new ListedNetwork(backingNetwork(name))
        .toInspect()
        .withLabels(Optional.of(Map.of("from", "swarm")));
  }

  @Override
  public Optional<String> swarm() {
    return Optional.of("ours");
  }

  @Override
  public boolean isManager() {
    return manager;
  }

  @Override
  public boolean isFollower() {
    return manager;
  }

  @Override
  public boolean isStarting() {
    return starting;
  }

  @Override
  public Optional<Path> data() {
    return Optional.of(Path.of("target", "played-node"));
  }

  @Override
  public boolean hasEngine() {
    return engine;
  }

  @Override
  public DockerAnswer engine(HttpMethod method, String target) {
    return engine
        ? answer("engine", engineAnswers, onEngine, method, target)
        : WithoutEngine.answer(method.name(), target);
  }

  @Override
  public DockerAnswer engine(HttpMethod method, String target, String type, byte[] body) {
    sent.add(target + " " + new String(body, StandardCharsets.UTF_8).replace('"', '\''));
    Optional<DockerAnswer> own = writes.apply(sent.getLast());
    return own.orElseGet(() -> engine(method, target));
  }

  @Override
  public Future<BackendHandler> dialEngine() {
    throw new UnsupportedOperationException("a played engine streams nothing");
  }

  @Override
  public DockerAnswer agent(String path, Object body) {
    return agent.apply(path, body);
  }

  @Override
  public DockerAnswer leader(HttpMethod method, String target) {
    return slowLeader.isPresent() && !inspected.containsKey(target)
        ? slowLeader.get().join()
        : answer("leader", manager && leaderAnswers, inSwarm, method, target);
  }

  @Override
  public DockerAnswer replica(String target) {
    whenReplicaAsked.run();
    return answer("replica", manager, inSwarm, HttpMethod.GET, target);
  }

  @Override
  public void pause(Duration time) {
    meanwhile.run();
  }

  /** Runs the work at once, unless it may wait for the leader. */
  @Override
  public <T> CompletableFuture<T> fork(Supplier<T> work) {
    return CompletableFuture.supplyAsync(
        work, slowLeader.isPresent() ? Thread::startVirtualThread : Runnable::run);
  }

  private DockerAnswer answer(
      String who, boolean answers, List<?> networks, HttpMethod method, String target) {
    asked.add(who + " " + method + " " + URLDecoder.decode(target, StandardCharsets.UTF_8));
    String reference = target.replaceAll("^.*/networks/?|\\?.*", "");
    if (!answers) {
      return DockerAnswer.error(502, who + " is away");
    }
    if (inspected.containsKey(target)) {
      return new DockerAnswer(200, inspected.get(target).replace('\'', '"'));
    }
    if (method.equals(HttpMethod.DELETE)) {
      return new DockerAnswer(204, "");
    }
    if (method.equals(HttpMethod.POST)) {
      return ok(Map.of("NetworksDeleted", List.of("of-" + who)));
    }
    return reference.isEmpty()
        ? ok(networks)
        : networks.stream()
            .map(FakeUpstreams::ok)
            .filter(one ->
                JsonTree.text(JsonTree.parse(one), "Name").equals(reference)
                    || JsonTree.text(JsonTree.parse(one), "Id").startsWith(reference))
            .findFirst()
            .orElse(DockerAnswer.error(404, "not found"));
  }

  private static DockerAnswer ok(Object value) {
    return new DockerAnswer(200, EngineJson.api().toJson(value));
  }
}
