package dev.waggle.it.golden;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The exchanges of a call: status, headers, keys and types, and the values of specs and errors. */
final class HttpFacts {
  private static final Pattern VALUE_COUNTS =
      Pattern.compile("\\.(message|Warning|(Previous)?Spec\\..*)");

  private final Facts facts;
  private final UnaryOperator<String> inLogs;

  /**
   * @param inLogs changes the lines of logs, which a recording has in base64
   */
  HttpFacts(Facts facts, UnaryOperator<String> inLogs) {
    this.inLogs = inLogs;
    this.facts = facts;
  }

  /** Reads a call. For a repeated request, as in polling, only the last body is compared. */
  void read(JsonNode call) {
    boolean raw = !call.has("cli") && !call.has("returned");
    Map<Integer, JsonNode> bodies = new HashMap<>();
    Map<String, Runnable> lastBodies = new LinkedHashMap<>();
    for (JsonNode exchange : call.path("exchanges")) {
      JsonNode request = exchange.path("request");
      JsonNode response = exchange.path("response");
      if (!response.has("status")) {
        continue; // polls that were left out, or one that Ctrl-C ended
      }
      int number = exchange.get("n").asInt();
      String path = Masks.on(request.get("path").asText().replaceFirst("^/v1\\.41", ""));
      String subject =
          (raw ? "#" + number + " " : "") + request.get("method").asText() + " " + path;
      facts.add(subject, "status " + response.get("status"));
      response
          .get("headers")
          .properties()
          .forEach(header -> header(subject, header.getKey(), header.getValue().asText()));
      JsonNode body =
          bodies.getOrDefault(response.at("/body/same_as_exchange").asInt(), response.path("body"));
      bodies.put(number, body);
      if (!response.has("incomplete") || !body.has("text")) {
        lastBodies.put(
            subject + request.get("target") + response.get("status"), () -> body(subject, body));
      }
    }
    lastBodies.values().forEach(Runnable::run);
  }

  private void header(String subject, String name, String value) {
    String lower = name.toLowerCase(Locale.ROOT);
    facts.add(
        subject,
        "header "
            + switch (lower) {
              case "content-length", "transfer-encoding" ->
                  "with the length, or chunks"; // Docker chooses by size
              case "date", "server", "api-version" -> lower;
              default -> lower + " " + value;
            });
  }

  private void body(String subject, JsonNode body) {
    JsonNode json = body.has("json_lines") ? body.get("json_lines") : body.path("json");
    if (json.isArray()) {
      facts.add(subject, "a list");
      for (JsonNode element : json) {
        shape(
            subject + " [" + Masks.on(label(element)) + "]",
            "",
            element,
            !element.has("DesiredState"));
      }
    } else if (!json.isMissingNode()) {
      boolean lookedUp = subject.matches("GET /(nodes|services)/<id>") && json.has("ID");
      shape(lookedUp ? subject + " [" + label(json) + "]" : subject, "", json, true);
    } else if (body.has("base64")) {
      frames(subject, ByteBuffer.wrap(Base64.getDecoder().decode(body.get("base64").asText())));
    } else {
      facts.add(subject, "text " + quoted(body.path("text").asText()));
    }
  }

  /** Objects are compared by name, events by kind, and tasks by state, which decides their keys. */
  private static String label(JsonNode element) {
    if (element.has("Action")) {
      return element.path("scope").asText()
          + " "
          + element.path("Type").asText()
          + " "
          + element.get("Action").asText();
    }
    return Stream.of("/Description/Hostname", "/Spec/Name", "/Name", "/Status/State")
        .map(element::at)
        .filter(JsonNode::isTextual)
        .map(JsonNode::asText)
        .findFirst()
        .orElse("");
  }

  private void shape(String subject, String path, JsonNode json, boolean withValues) {
    if (json.isContainerNode() && json.isEmpty()) {
      facts.add(subject, path + " " + json);
    } else if (json.isObject()) {
      json.properties()
          .forEach(field ->
              shape(subject, path + "." + Masks.on(field.getKey()), field.getValue(), withValues));
    } else if (json.isArray()) {
      json.forEach(element -> shape(subject, path + "[]", element, withValues));
    } else if (withValues && VALUE_COUNTS.matcher(path).matches()) {
      facts.add(subject, path + " " + Masks.on(json.toString()));
    } else {
      facts.add(
          subject,
          path
              + " "
              + (json.isIntegralNumber()
                  ? "integer"
                  : json.getNodeType().name().toLowerCase(Locale.ROOT)));
    }
  }

  /** Each frame of a log: its stream, three zeros, its length and a line. */
  private void frames(String subject, ByteBuffer bytes) {
    while (bytes.remaining() >= 8
        && Integer.toUnsignedLong(bytes.getInt(bytes.position() + 4)) <= bytes.remaining() - 8) {
      int stream = Integer.reverseBytes(bytes.getInt());
      byte[] line = new byte[bytes.getInt()];
      bytes.get(line);
      facts.add(
          subject,
          "frame " + stream + " " + quoted(inLogs.apply(new String(line, StandardCharsets.UTF_8))));
    }
    if (bytes.hasRemaining()) {
      facts.add(subject, "text " + quoted(StandardCharsets.UTF_8.decode(bytes).toString()));
    }
  }

  private static String quoted(String text) {
    return TextNode.valueOf(Masks.on(text)).toString();
  }
}
