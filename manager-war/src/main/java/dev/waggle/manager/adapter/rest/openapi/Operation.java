package dev.waggle.manager.adapter.rest.openapi;

import dev.waggle.json.ApiSchemas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Builds the OpenAPI description of one method of one path. */
final class Operation {
  static final String JSON = "application/json";

  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");
  private static final Map<String, String> VARIABLES =
      Map.of(
          "id",
          "The object's id, its name, or a unique prefix of its id.",
          "kind",
          "The kind of checks: live, ready or started.",
          "view",
          "The name of the view.",
          "name",
          "The name of the client or run.",
          "stack",
          "The name of the stack.",
          "revision",
          "The number of the revision.",
          "hash",
          "The tag of the stored image.",
          "digest",
          "The digest of the file.",
          "exec",
          "The id of the exec instance.",
          "session",
          "The id of the session.");

  private final ApiSchemas schemas;
  private final Map<String, Object> fields = new TreeMap<>();
  private final List<Object> parameters = new ArrayList<>();
  private final Map<String, Object> responses =
      new TreeMap<>(Map.of("default", Map.of("$ref", "#/components/responses/Error")));

  Operation(ApiSchemas schemas, String path) {
    this.schemas = schemas;
    VARIABLE
        .matcher(path)
        .results()
        .map(found -> found.group(1))
        .forEach(name ->
            parameter(
                "path",
                name,
                true,
                Shapes.TEXT,
                Objects.requireNonNull(VARIABLES.get(name), name)));
  }

  /** Returns the JSON, which later calls extend. The first sentence is the summary. */
  Map<String, Object> describe(String section, String id, String doc) {
    String[] sentences = doc.split("(?<=\\.) ", 2);
    fields.putAll(
        Map.of(
            "tags",
            List.of(section),
            "operationId",
            id,
            "summary",
            sentences[0],
            "parameters",
            parameters,
            "responses",
            responses));
    if (sentences.length > 1) {
      fields.put("description", sentences[1]);
    }
    return fields;
  }

  Operation text(String name, String doc) {
    return parameter("query", name, false, Shapes.TEXT, doc);
  }

  Operation flag(String name, String doc) {
    return parameter("query", name, false, Shapes.FLAG, doc);
  }

  Operation number(String name, String doc) {
    return parameter("query", name, false, Shapes.NUMBER, doc);
  }

  Operation header(String name, String doc) {
    return parameter("header", name, false, Shapes.TEXT, doc);
  }

  Operation filters(String keys) {
    return text("filters", "A JSON object that maps keys to lists of values. Keys: " + keys + ".");
  }

  Operation versioned() {
    return parameter(
        "query",
        "version",
        true,
        Shapes.NUMBER,
        "The object's Version.Index as you read it. The update is refused if the object has changed since.");
  }

  private Operation parameter(
      String in, String name, boolean required, Map<String, Object> schema, String doc) {
    parameters.add(
        Map.of("in", in, "name", name, "required", required, "schema", schema, "description", doc));
    return this;
  }

  Operation takes(Class<?> body) {
    return takes(JSON, schemas.of(body));
  }

  Operation takes(String mediaType, Map<String, Object> schema) {
    fields.put("requestBody", Map.of("required", true, "content", content(mediaType, schema)));
    return this;
  }

  void answers(Class<?> body) {
    answers(200, schemas.of(body));
  }

  void answers(int status, Map<String, Object> schema) {
    responses.put(
        Integer.toString(status), response(status == 201 ? "Created." : "Done.", JSON, schema));
  }

  void lists(Class<?> element) {
    answers(200, Map.of("type", "array", "items", schemas.of(element)));
  }

  void answersNothing(int status) {
    mayAnswer(status, "Done.");
  }

  /** Documents a further status and its meaning. */
  Operation mayAnswer(int status, String meaning) {
    responses.put(Integer.toString(status), Map.of("description", meaning));
    return this;
  }

  /** Documents a 200 response whose body is not a single JSON value. */
  void sends(String mediaType, Map<String, Object> schema, String doc) {
    responses.put("200", response(doc, mediaType, schema));
  }

  /** Documents a 200 response that carries a container's output. */
  void sendsOutput() {
    Map<String, Object> bytes = Map.of("schema", Shapes.BYTES);
    responses.put(
        "200",
        Map.of(
            "description",
            "With a TTY, the raw bytes. Without one, frames with an 8-byte header: the stream (1 stdout, 2 stderr), three zeros, and the length in big-endian order.",
            "content",
            Map.of(
                "application/vnd.docker.raw-stream",
                bytes,
                "application/vnd.docker.multiplexed-stream",
                bytes)));
  }

  /** The parameters and the answer that all logs share. */
  void sendsLogs() {
    flag("stdout", "Standard output. Request at least one of the two streams.")
        .flag("stderr", "Standard error.")
        .flag("follow", "Keep streaming new lines.")
        .text("since", "Only lines since this Unix timestamp.")
        .text("tail", "The number of lines from the end of each container's log, or `all`.")
        .flag("timestamps", "Prefix each line with its timestamp.")
        .flag("details", "Prefix each line with its attributes, such as node and task.")
        .sendsOutput();
  }

  static Map<String, Object> response(String doc, String mediaType, Map<String, Object> schema) {
    return Map.of("description", doc, "content", content(mediaType, schema));
  }

  private static Map<String, Object> content(String mediaType, Map<String, Object> schema) {
    return Map.of(mediaType, Map.of("schema", schema));
  }
}
