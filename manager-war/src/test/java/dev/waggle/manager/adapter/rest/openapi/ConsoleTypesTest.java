package dev.waggle.manager.adapter.rest.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.waggle.json.ApiSchemas;
import dev.waggle.manager.core.reading.console.ViewKind;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Writes the OpenAPI document from which {@code .ci/lint-ui} generates the console's types. It adds
 * required fields and each view's response type to the served document.
 */
class ConsoleTypesTest {
  private final ObjectMapper json = new ObjectMapper();

  @Test
  void the_types_come_from_the_served_document() throws IOException {
    ApiSchemas answers = ApiSchemas.ofAnswers();
    ObjectNode document = json.valueToTree(OpenApi.document(answers));
    ObjectNode schemas = document.withObject("/components/schemas");
    ObjectNode views = schemas.putObject("Views").put("type", "object");
    for (ViewKind kind : ViewKind.values()) {
      views.withObjectProperty("properties").putPOJO(kind.path(), answers.of(kind.answer()));
      views.withArrayProperty("required").add(kind.path());
    }
    json.writeValue(Path.of("target/console-openapi.json").toFile(), document);

    assertThat(schemas.at("/Frame/required"))
        .extracting(JsonNode::asText)
        .contains("Headline")
        .doesNotContain("Leaderless");
    schemas.remove("Views");
    schemas.findParents("required").forEach(schema -> ((ObjectNode) schema).remove("required"));
    assertThat(document).isEqualTo(json.valueToTree(OpenApi.document()));
  }
}
