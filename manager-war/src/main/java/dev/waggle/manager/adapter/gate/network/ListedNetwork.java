package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.NetworkIpam;
import dev.waggle.model.api.NetworkIpamConfig;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.spec.ConfigFrom;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A network as the host's engine shows it. It is either the host's own or a stand-in: the network
 * that the agent has made for a network of the swarm.
 */
record ListedNetwork(Object json) {
  /** An engine refuses labels beside {@code ConfigFrom}, so there the name says whose it is. */
  private static final Pattern MARKED = Pattern.compile("(.+)-waggle-([0-9a-z]{25})");

  /** None if the engine has not answered with a list. */
  static List<ListedNetwork> listed(DockerAnswer answer) {
    return answer.status() == 200
        ? JsonTree.parseList(answer).stream().map(ListedNetwork::new).toList()
        : List.of();
  }

  String id() {
    return JsonTree.text(json, "Id");
  }

  String name() {
    return JsonTree.text(json, "Name");
  }

  Instant created() {
    return OffsetDateTime.parse(JsonTree.text(json, "Created")).toInstant();
  }

  boolean is(String flag) {
    return Boolean.TRUE.equals(JsonTree.object(json).get(flag));
  }

  Map<String, String> labels() {
    Map<String, String> labels = new TreeMap<>();
    JsonTree.object(JsonTree.object(json).get("Labels"))
        .keySet()
        .forEach(key -> labels.put(key, label(key)));
    return labels;
  }

  /**
   * What another swarm has left on the engine counts as the host's, so that users can remove it.
   */
  boolean standsInFor(Optional<String> swarm) {
    return !swarmId().isEmpty()
        && swarm.filter(id -> !isOverlay() || id.equals(label(OverlayLabels.SWARM))).isPresent();
  }

  /** The id of the swarm's network; empty unless this is a stand-in. */
  String swarmId() {
    return marked(2).orElse(label(OverlayLabels.NETWORK));
  }

  String swarmName() {
    return marked(1).orElse(label(OverlayLabels.NAME));
  }

  boolean isAttachable() {
    return label(OverlayLabels.ATTACHABLE).equals("true");
  }

  boolean isMesh() {
    return label(OverlayLabels.FORM).equals("mesh");
  }

  /** {@code Subnet}, {@code Gateway} or {@code IPRange} of its first pool. */
  Optional<String> pool(String field) {
    return JsonTree.list(JsonTree.object(JsonTree.object(json).get("IPAM")).get("Config")).stream()
        .findFirst()
        .map(pool -> JsonTree.text(pool, field))
        .filter(text -> !text.isEmpty());
  }

  /** The swarm's network, as far as its stand-in tells. */
  NetworkInspect asOfSwarm() {
    NetworkIpamConfig pool =
        new NetworkIpamConfig(
            pool("Subnet"), Optional.empty(), pool("Gateway"), Optional.empty(), Extra.NONE);
    return new NetworkInspect(
        swarmName(),
        swarmId(),
        created(),
        "swarm",
        isOverlay() ? OverlayLabels.DRIVER : JsonTree.text(json, "Driver"),
        Optional.of(is("EnableIPv4")).filter(on -> on),
        false,
        new NetworkIpam(
            Optional.of("default"), Optional.empty(), Optional.of(List.of(pool)), Extra.NONE),
        is("Internal"),
        isAttachable(),
        label(OverlayLabels.INGRESS).equals("true"),
        new ConfigFrom(Optional.of(""), Extra.NONE),
        false,
        Optional.of(Map.of()),
        Optional.of(Map.of()),
        Optional.of(Map.of()),
        Optional.empty(),
        Extra.NONE);
  }

  /** Stand-ins for the drivers of a host, such as macvlan, name no swarm. */
  private boolean isOverlay() {
    return !label(OverlayLabels.SWARM).isEmpty();
  }

  private Optional<String> marked(int group) {
    Matcher name = MARKED.matcher(name());
    return !JsonTree.text(json, "ConfigFrom", "Network").isEmpty() && name.matches()
        ? Optional.of(name.group(group))
        : Optional.empty();
  }

  private String label(String name) {
    return JsonTree.text(json, "Labels", name);
  }
}
