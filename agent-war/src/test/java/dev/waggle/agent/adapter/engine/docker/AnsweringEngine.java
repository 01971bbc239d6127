package dev.waggle.agent.adapter.engine.docker;

import com.github.dockerjava.transport.DockerHttpClient;
import jakarta.ws.rs.core.Response;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** An engine that answers each request as a test says, and remembers what it was asked. */
final class AnsweringEngine implements DockerHttpClient {
  final List<String> asked = new CopyOnWriteArrayList<>();
  final List<String> targets = new CopyOnWriteArrayList<>();
  final List<String> bodies = new CopyOnWriteArrayList<>();
  private String refused = "nothing at all";
  private final Map<String, Answer> answers = new ConcurrentHashMap<>();

  /** Sets the response to a request such as {@code GET /info}, given without its query. */
  AnsweringEngine answers(String request, int status, String json) {
    answers.put(request, new Answer(status, json));
    return this;
  }

  /** Sets what the engine says of each file of the container. */
  void describes(String container, String json) {
    String stat = Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    answers.put(
        "HEAD /containers/" + container + "/archive",
        new Answer(200, "", Map.of("X-Docker-Container-Path-Stat", List.of(stat))));
  }

  /** Sets the highest API version that the engine reports. */
  void speaks(String api) {
    answers.put("GET /_ping", new Answer(200, "OK", Map.of("Api-Version", List.of(api))));
  }

  /** Answers 400 to every request whose body contains this text. */
  void refuses(String text) {
    refused = text;
  }

  @Override
  public Response execute(Request request) {
    String asking = request.method() + " " + request.path().replaceFirst("\\?.*", "");
    asked.add(asking);
    targets.add(request.path());
    byte[] sent = request.bodyBytes();
    if (sent != null) {
      String body = new String(sent, StandardCharsets.UTF_8);
      bodies.add(body);
      if (body.contains(refused)) {
        return new Answer(400, "{\"message\":\"no " + refused + "\"}");
      }
    }
    return answers.getOrDefault(asking, new Answer(404, "{\"message\":\"No such container\"}"));
  }

  @Override
  public void close() {
    // Nothing is open.
  }

  /** A canned response. */
  static final class Answer implements Response {
    private final int status;
    private final String json;
    private final Map<String, List<String>> headers;

    Answer(int status, String json) {
      this(status, json, Map.of("Content-Type", List.of("application/json")));
    }

    Answer(int status, String json, Map<String, List<String>> headers) {
      this.status = status;
      this.json = json;
      this.headers = headers;
    }

    @Override
    public int getStatusCode() {
      return status;
    }

    @Override
    public Map<String, List<String>> getHeaders() {
      return headers;
    }

    @Override
    public InputStream getBody() {
      return new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }
}
