package dev.waggle.it.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.container.ServiceWriter;
import dev.waggle.it.container.UnixHttp;
import dev.waggle.it.container.UnixHttp.Answer;
import dev.waggle.it.linear.Request;
import dev.waggle.it.linear.Response;
import dev.waggle.it.linear.Response.Outcome;
import dev.waggle.it.linear.Response.Shown;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The calls of a history as requests of Docker's API. Nothing is retried.
 *
 * @param stale whether reads ask for the manager's own state, which is not linearizable
 */
record ConfigApi(UnixHttp socket, boolean stale) {
  private static final String SPEC =
      """
      {"Name":"%s","Labels":{"group":"%s","value":"%d"},"Data":"%s"}\
      """;
  private static final String DATA = "eA==";

  /**
   * @param group the label of the configs that a list shows
   */
  Response call(String group, Request request) {
    try {
      return response(request, send(group, request));
    } catch (ConnectException _) {
      return Response.undecided(Outcome.FAILED, "nobody listens");
    } catch (IOException e) {
      return unclear(request, "no response: " + e.getClass().getSimpleName());
    }
  }

  private Answer send(String group, Request request) throws IOException {
    String named = "/configs/" + request.name();
    String spec = SPEC.formatted(request.name(), group, request.value(), DATA);
    String filter = "{\"label\":[\"group=" + group + "\"]}";
    return switch (request.kind()) {
      case CREATE -> socket.post("/configs/create", spec);
      case UPDATE -> socket.post(named + "/update?version=" + request.version(), spec);
      case REMOVE -> socket.send("DELETE", "/configs/" + request.id(), "");
      case READ -> get(named);
      case LIST -> get("/configs?filters=" + URLEncoder.encode(filter, StandardCharsets.UTF_8));
    };
  }

  private Answer get(String path) throws IOException {
    return stale ? socket.stale(path) : socket.get(path);
  }

  /** Classifies an answer. By the API's contract an error has no effect unless it says so. */
  static Response response(Request request, Answer answer) {
    String body = answer.body().strip();
    if (answer.status() / 100 == 2) {
      return success(request, answer);
    } else if (answer.status() == 404) {
      return Response.of(Outcome.MISSING);
    } else if (answer.status() == 409) {
      return Response.of(Outcome.EXISTS);
    } else if (body.contains("update out of sequence")) {
      return Response.of(Outcome.CONFLICT);
    }
    String error = answer.status() + " " + body;
    return ServiceWriter.leavesOutcomeOpen(answer)
        ? unclear(request, error)
        : Response.undecided(Outcome.FAILED, error);
  }

  private static Response unclear(Request request, String error) {
    return Response.undecided(request.kind().writes() ? Outcome.UNKNOWN : Outcome.FAILED, error);
  }

  private static Response success(Request request, Answer answer) {
    return switch (request.kind()) {
      case CREATE -> Response.created(answer.json().required("ID").asText());
      case UPDATE, REMOVE -> Response.of(Outcome.OK);
      case READ -> Response.showing(List.of(shown(answer.json())));
      case LIST -> {
        if (!answer.json().isArray()) {
          throw new IllegalStateException("this is no list: " + answer.body());
        }
        List<Shown> configs = new ArrayList<>();
        answer.json().forEach(config -> configs.add(shown(config)));
        yield Response.showing(configs);
      }
    };
  }

  private static Shown shown(JsonNode config) {
    if (!config.at("/Spec/Data").asText().equals(DATA)) {
      throw new IllegalStateException("the data has changed: " + config);
    }
    return new Shown(
        config.requiredAt("/Spec/Name").asText(),
        config.required("ID").asText(),
        config.requiredAt("/Version/Index").asLong(),
        config.requiredAt("/Spec/Labels/value").asLong());
  }
}
