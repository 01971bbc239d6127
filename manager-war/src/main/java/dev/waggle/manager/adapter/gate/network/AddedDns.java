package dev.waggle.manager.adapter.gate.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.model.net.ServerPair;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.dns.HostDns;
import dev.waggle.node.dns.StandaloneDns;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The DNS settings that a node adds so that a container resolves swarm names. They are hidden from
 * clients, because otherwise a tool that recreates the container would pin the host's nameservers.
 */
public final class AddedDns {
  /** The label of a standalone container that holds, as JSON, the original and added values. */
  public static final String LABEL = StandaloneDns.LABEL;

  private static final List<String> SETTINGS = List.of("Dns", "DnsOptions");
  private static final String FILE = "File";

  private AddedDns() {}

  /**
   * Records the DNS additions in a label of the request that creates the container.
   *
   * @param original its {@code HostConfig} as the client sent it
   * @param filled its {@code HostConfig} with the additions
   */
  static void addLabel(
      Map<String, @Nullable Object> request,
      Map<String, @Nullable Object> original,
      Map<String, @Nullable Object> filled) {
    Object rawLabels = request.get("Labels");
    if (rawLabels != null && !(rawLabels instanceof Map)) {
      return; // let the engine report the malformed labels
    }
    Map<String, @Nullable Object> saved = new LinkedHashMap<>();
    SETTINGS.forEach(setting -> saved.put(setting, original.get(setting)));
    saved.put(StandaloneDns.FILLED, filled.get("Dns"));
    JsonTree.list(filled.get("Binds")).stream()
        .filter(bind -> !JsonTree.list(original.get("Binds")).contains(bind))
        .forEach(bind -> saved.put(FILE, source(bind)));
    Map<String, @Nullable Object> labels = JsonTree.object(rawLabels);
    labels.put(LABEL, EngineJson.api().toJson(saved));
    request.put("Labels", labels);
  }

  /** Whether an inspected or listed container has the label, also after it left its overlays. */
  static boolean hasLabel(Map<String, @Nullable Object> container) {
    return JsonTree.at(container, "Labels", LABEL) != null
        || JsonTree.at(container, "Config", "Labels", LABEL) != null;
  }

  /**
   * Takes the additions out of an inspected or listed container.
   *
   * @param task empty for a standalone container
   * @param gateways the gateways of its overlay networks
   */
  static void hide(Map<String, @Nullable Object> container, String task, List<String> gateways) {
    Map<String, @Nullable Object> config = JsonTree.object(container.get("Config"));
    String label = removeLabel(container) + removeLabel(config);
    container.replace("Config", config);
    Map<String, @Nullable Object> saved = JsonTree.parse(label.getBytes(UTF_8));
    Map<String, @Nullable Object> host = JsonTree.object(container.get("HostConfig"));
    if (saved.isEmpty()) {
      List<String> added = new ArrayList<>(gateways);
      added.addAll(List.of(HostDns.FIRST_RELAY, HostDns.SECOND_RELAY));
      ServerPair.fromDns(JsonTree.list(host.get("Dns")).stream().map(String::valueOf).toList())
          .ifPresent(pair -> added.add(pair.relay()));
      remove(host, "Dns", added::contains, true);
    } else if (!gateways.isEmpty()
        || Objects.equals(saved.get(StandaloneDns.FILLED), host.get("Dns"))) {
      SETTINGS.forEach(setting -> host.replace(setting, saved.get(setting)));
    }
    Predicate<Object> isAdded =
        mount ->
            task.isEmpty()
                ? source(mount).equals(saved.get(FILE))
                : source(mount).contains("/" + AgentDirectory.NAME + "/etc/" + task + "/");
    remove(host, "Binds", isAdded, true);
    remove(host, "Mounts", isAdded, true);
    remove(container, "Mounts", isAdded, false);
    container.replace("HostConfig", host);
  }

  private static String removeLabel(Map<String, @Nullable Object> owner) {
    Map<String, @Nullable Object> labels = JsonTree.object(owner.get("Labels"));
    if (!(labels.remove(LABEL) instanceof String saved)) {
      return "";
    }
    owner.put("Labels", labels);
    return saved;
  }

  /** Returns the source of an entry of {@code Mounts} or {@code Binds}. */
  private static String source(@Nullable Object mount) {
    return mount instanceof String bind ? bind.split(":", 2)[0] : JsonTree.text(mount, "Source");
  }

  private static void remove(
      Map<String, @Nullable Object> owner,
      String list,
      Predicate<Object> added,
      boolean emptyIsNull) {
    List<?> all = JsonTree.list(owner.get(list));
    List<?> rest = all.stream().filter(added.negate()).toList();
    if (rest.size() < all.size()) {
      owner.put(list, rest.isEmpty() && emptyIsNull ? null : rest);
    }
  }
}
