package dev.waggle.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the codec's output conforms to the API schemas. */
class ApiSchemasTest {
  private final ObjectMapper json = new ObjectMapper();
  private final ApiSchemas schemas = ApiSchemas.ofAnswers();

  @ParameterizedTest
  @MethodSource({
    "dev.waggle.json.CodecPropertyTest#sentByClients",
    "dev.waggle.json.CodecPropertyTest#answered"
  })
  void whatever_is_written_fits_its_schema(Class<Object> type) throws IOException {
    JsonNode schema = json.valueToTree(schemas.of(type));
    JsonNode document =
        json.valueToTree(Map.of("components", Map.of("schemas", schemas.components())));
    assertThat(document.toString()).doesNotContain("Bookkeeping", "\"Extra\"");
    for (long seed = 0; seed < 20; seed++) {
      String written = EngineJson.api().toJson(new RandomValues(seed).of(type));
      assertFits(json.readTree(written), schema, document, "seed " + seed + ": ");
    }
  }

  private static void assertFits(JsonNode value, JsonNode given, JsonNode document, String where) {
    JsonNode schema =
        given.has("$ref") ? document.at(given.get("$ref").asText().substring(1)) : given;
    if (value.isNull() && schema.path("nullable").asBoolean()) {
      return;
    }
    String type = schema.path("type").asText();
    assertThat(type.replace("integer", "number"))
        .as(where)
        .isEqualToIgnoringCase(value.getNodeType().name());
    if (schema.has("enum")) {
      assertThat(schema.get("enum")).as(where).contains(value);
    } else if (value.isArray()) {
      value.forEach(item -> assertFits(item, schema.get("items"), document, where + "[]"));
    } else if (schema.has("additionalProperties")) {
      value.forEach(
          item -> assertFits(item, schema.get("additionalProperties"), document, where + ".*"));
    } else if (schema.has("properties")) {
      assertThat(schema.path("required")).as(where).allMatch(name -> value.has(name.asText()));
      value.properties().stream()
          .filter(field -> !field.getKey().equals("X-New"))
          .forEach(field ->
              assertFits(
                  field.getValue(),
                  schema.get("properties").path(field.getKey()),
                  document,
                  where + "." + field.getKey()));
    }
  }
}
