package dev.waggle.it.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.manager.core.reading.console.ViewKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Every route that reads, for every object of a swarm. The routes are those of the node's OpenAPI
 * document, which {@code OpenApiTest} compares with the gate's table and the resources.
 */
final class RouteWalk {
  private static final List<String> KINDS =
      List.of("services", "tasks", "nodes", "networks", "secrets", "configs");

  /** A generous timeout that only turns a hang into a failure. */
  private static final long ANSWER_MILLIS = 90_000;

  /** The idle time after which a stream counts as fully read. */
  private static final long SILENCE_MILLIS = 1_500;

  /** Where requests go, and the headers that say who sends them. */
  record Caller(SocketAddress address, String headers) {
    /** Sends a request and returns the raw response, including its headers. */
    String send(String method, String target, String body) throws IOException {
      String request =
          "%s %s HTTP/1.1\r\n%sConnection: close\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(method, target, headers, body.getBytes(UTF_8).length, body);
      try (SocketChannel channel = SocketChannel.open(address);
          Selector selector = Selector.open()) {
        channel.write(UTF_8.encode(request));
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        long timeout = ANSWER_MILLIS;
        while (selector.select(_ -> {}, timeout) > 0 && channel.read(buffer.clear()) >= 0) {
          answer.write(buffer.array(), 0, buffer.position());
          timeout = target.contains("/events") ? SILENCE_MILLIS : ANSWER_MILLIS;
        }
        return answer.toString(UTF_8);
      }
    }
  }

  private final Map<String, List<String>> ids = new LinkedHashMap<>();
  private final JsonNode routes;

  RouteWalk(UnixHttp api) throws IOException {
    routes = api.get("/waggle/v1/openapi").json().get("paths");
    ids.put("stacks", List.of("failing", "deployed"));
    for (String kind : KINDS) {
      List<String> all = new ArrayList<>();
      for (JsonNode object : api.get("/" + kind).json()) {
        all.add(object.path(object.has("ID") ? "ID" : "Id").asText());
      }
      ids.put(kind, all);
    }
  }

  List<String> ids(String kind) {
    return ids.getOrDefault(kind, List.of("none"));
  }

  /** The targets of each route with the method GET. */
  Map<String, List<String>> targets(Instant past) {
    Map<String, List<String>> targets = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> route : routes.properties()) {
      String path = route.getKey();
      if (route.getValue().has("get")) {
        withViews(path).forEach(one -> targets.put(one, targets(one, past)));
      }
    }
    return targets;
  }

  private static List<String> withViews(String path) {
    if (!path.contains("{view}")) {
      return List.of(path);
    }
    return Stream.of(ViewKind.values())
        .filter(view -> view.path().contains("{id}") == path.contains("{id}"))
        .map(view -> path.substring(0, path.indexOf('{')) + view.path())
        .toList();
  }

  private List<String> targets(String path, Instant past) {
    return ids(path.replaceFirst(".*?(\\w+)/\\{.*", "$1")).stream()
        .map(id -> path.replaceAll("\\{\\w+}", id) + query(path, past))
        .toList();
  }

  private static String query(String path, Instant past) {
    if (path.endsWith("/logs")) {
      return "?stdout=1&stderr=1";
    }
    if (path.equals("/events")) {
      return "?since=1";
    }
    if (path.endsWith("/usage")) {
      return "?show=services,nodes,tasks,charts";
    }
    if (path.endsWith("/history")) {
      return "?limit=1000";
    }
    String rows = path.endsWith("/search") ? "?q=e" : "?state=all";
    if (path.contains("/past/")) {
      return rows + "&at=" + past;
    }
    return path.contains("/view/") ? rows : "";
  }

  /** The routes with the method POST. */
  List<String> writes() {
    return routes.properties().stream()
        .filter(route -> route.getValue().has("post"))
        .map(Map.Entry::getKey)
        .toList();
  }
}
