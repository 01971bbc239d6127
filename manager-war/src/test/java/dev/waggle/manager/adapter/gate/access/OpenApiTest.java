package dev.waggle.manager.adapter.gate.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.json.ApiSchemas;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.EngineApiApplication;
import dev.waggle.manager.adapter.rest.OpenApiResource;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.exec.ContainerOperation;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the OpenAPI document against the REST resources and the gate's routes. */
class OpenApiTest {
  /** Served by the gate, the agents' servlet or the server itself. */
  private static final List<String> WITHOUT_RESOURCE =
      List.of(
          "GET /events",
          "GET /waggle/v1/events",
          "POST /networks/x/connect",
          "POST /networks/x/disconnect",
          "POST /containers/create",
          "POST /volumes/create",
          "PUT /volumes/x",
          "GET /volumes",
          "GET /volumes/x",
          "DELETE /volumes/x",
          "POST /volumes/prune",
          "GET /system/df",
          "GET /openapi",
          "GET " + Paths.CALL,
          "GET " + Paths.STACKS + "/x/logs",
          "GET " + Paths.V1 + "/services/x/logs",
          "GET " + Paths.VOLUME_MOVE,
          "POST " + Paths.VOLUME_MOVE,
          "POST " + Paths.IMAGES,
          "GET " + Paths.IMAGE_UPLOAD,
          "POST " + Paths.IMAGE_UPLOAD,
          "GET " + Paths.IMAGE_COPY,
          "GET " + Paths.AGENT_IMAGES + "/x/x",
          "GET " + Paths.AGENT_IMAGES + "/x/manifest",
          "POST " + Paths.SESSION,
          "POST " + Paths.SESSION + "/x/heartbeat",
          "GET " + Paths.SESSION + "/x/heartbeat",
          "POST " + Paths.SESSION + "/x/statuses",
          "POST " + Paths.SECRET_VALUE,
          "GET " + Paths.SESSION + "/x/assignments");

  private final ObjectMapper json = new ObjectMapper();

  /** Both maps are keyed by requests such as {@code GET /nodes/x}. */
  private final Map<String, JsonNode> described = new TreeMap<>();

  private final Map<String, Method> served = new TreeMap<>();
  private JsonNode document;

  @BeforeEach
  void read() throws IOException {
    document = json.readTree(EngineJson.api().toJson(new OpenApiResource().describe()));
    for (var path : document.get("paths").properties()) {
      for (var method : path.getValue().properties()) {
        described.put(
            method.getKey().toUpperCase(Locale.ROOT)
                + " "
                + path.getKey().replaceAll("\\{\\w+}", "x"),
            method.getValue());
      }
    }
    for (Class<?> resource : new EngineApiApplication().getClasses()) {
      for (Method method : resource.getMethods()) {
        for (Annotation annotation : method.getAnnotations()) {
          HttpMethod http = annotation.annotationType().getAnnotation(HttpMethod.class);
          if (http != null) {
            served.put(http.value() + " " + ResourceRoutesTest.path(resource, method), method);
          }
        }
      }
    }
  }

  private static String method(String request) {
    return request.split(" ")[0];
  }

  private static List<String> segments(String request) {
    return List.of(request.split(" /")[1].split("/"));
  }

  private static Optional<ContainerOperation> ofContainer(String request) {
    return ContainerOperation.of(method(request), segments(request));
  }

  @Test
  void all_that_is_served_is_described_and_nothing_else() {
    assertThat(described.keySet().stream().filter(request -> ofContainer(request).isEmpty()))
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(served.keySet().stream(), WITHOUT_RESOURCE.stream()).toList());
    assertThat(described.keySet().stream().flatMap(request -> ofContainer(request).stream()))
        .containsExactlyInAnyOrder(ContainerOperation.values());
  }

  @Test
  void each_row_of_the_gate_and_each_own_path_has_an_operation() throws IllegalAccessException {
    assertThat(Routes.TABLE)
        .filteredOn(row ->
            described.keySet().stream()
                .noneMatch(request -> row.matches(method(request), segments(request))))
        .extracting(row -> String.join("/", row.path()))
        .as("the page's files")
        .containsExactly("", "ui");
    for (Field constant : Paths.class.getFields()) {
      String part = (String) constant.get(null);
      assertThat(document.get("paths").fieldNames())
          .toIterable()
          .as(part)
          .anyMatch(path -> path.contains(part));
    }
  }

  @Test
  void parameters_and_bodies_are_those_of_the_resources() {
    served.forEach((request, method) -> {
      JsonNode operation = described.get(request);
      assertThat(operation.get("parameters").findValuesAsText("name"))
          .as(request)
          .containsAll(Stream.of(method.getParameters()).flatMap(OpenApiTest::name).toList());
      assertThat(operation.has("requestBody"))
          .as(request)
          .isEqualTo(List.of(method.getParameterTypes()).contains(byte[].class));
      if (method.getReturnType().isRecord() || method.getReturnType() == List.class) {
        JsonNode returned = json.valueToTree(new ApiSchemas().of(method.getGenericReturnType()));
        assertThat(operation.at("/responses/200/content/application~1json/schema"))
            .as(request)
            .isEqualTo(returned);
      }
    });
  }

  /** Returns the parameter's name, unless it is a header that only the gate sets. */
  private static Stream<String> name(Parameter parameter) {
    return Stream.of(
            Stream.ofNullable(parameter.getAnnotation(QueryParam.class)).map(QueryParam::value),
            Stream.ofNullable(parameter.getAnnotation(PathParam.class)).map(PathParam::value),
            Stream.ofNullable(parameter.getAnnotation(HeaderParam.class)).map(HeaderParam::value))
        .flatMap(names -> names)
        .filter(name -> !name.startsWith("X-Waggle-"));
  }

  @Test
  void the_document_is_whole() {
    assertThat(document.findValuesAsText("$ref"))
        .isNotEmpty()
        .allMatch(to -> document.at(to.substring(1)).isObject());
    assertThat(document.findValuesAsText("operationId")).doesNotHaveDuplicates();
    described.forEach((request, operation) ->
        assertThat(operation.get("responses").size()).as(request).isGreaterThan(1));
  }

  @Test
  void a_renamed_record_keeps_its_released_schema_name() {
    assertThat(document.at("/components/schemas").fieldNames())
        .toIterable()
        .contains("ManagerLife", "ManagerLifeLogFault");
  }
}
