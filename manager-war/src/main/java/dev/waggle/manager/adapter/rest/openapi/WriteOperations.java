package dev.waggle.manager.adapter.rest.openapi;

import static dev.waggle.manager.adapter.rest.openapi.Operation.JSON;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.FLAG;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.NUMBER;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.OBJECT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.TEXT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.listOrNull;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.object;

import dev.waggle.manager.adapter.rest.console.ReplaceAnswer;
import dev.waggle.manager.adapter.rest.console.Updated;
import dev.waggle.manager.adapter.rest.write.Requests;
import dev.waggle.protocol.Paths;
import java.util.Map;

/** The OpenAPI description of the write routes that Docker does not have. */
final class WriteOperations {
  private static final String CHANGED = "It has changed since Version. Nothing was done.";

  /** The request body of {@code apply} and {@code plan}. */
  static final Map<String, Object> REQUESTS =
      object(
          Map.of(
              "Requests",
              listOrNull(
                  object(
                      Map.of("Method", TEXT, "Path", TEXT, "Body", OBJECT, "RegistryAuth", TEXT))),
              "Versions",
              listOrNull(
                  object(Map.of("Type", TEXT, "ID", TEXT, "Name", TEXT, "Version", NUMBER)))));

  private WriteOperations() {}

  static void addTo(OpenApi api) {
    api.section("Changes", "Writes that name only what changes, and several as one.");
    api.post(
            Paths.APPLY,
            "applyRequests",
            "Carries out up to %d writes in one transaction: all, or none. A later request may name what an earlier one creates. A refusal has the status of the first refused request, and its number."
                .formatted(Requests.MAX_REQUESTS))
        .takes(JSON, REQUESTS)
        .mayAnswer(409, "An object of Versions has changed. Nothing was done.")
        .answers(Requests.Answers.class);
    api.post(
            Paths.UPDATE_SERVICE,
            "adjustService",
            "Scales, updates, restarts or rolls back a service. Image must be of the repository that the service has. Rollback stands alone.")
        .takes(
            JSON,
            object(
                Map.of(
                    "Replicas",
                    NUMBER,
                    "Image",
                    TEXT,
                    "Force",
                    FLAG,
                    "Rollback",
                    FLAG,
                    "Version",
                    NUMBER)))
        .mayAnswer(403, "The rollback would change more than an operator may.")
        .mayAnswer(409, CHANGED)
        .answers(Updated.class);
    api.post(Paths.UPDATE_NODE, "adjustNode", "Drains, pauses or activates a node.")
        .takes(JSON, object(Map.of("Availability", TEXT, "Version", NUMBER)))
        .mayAnswer(409, CHANGED)
        .answers(Updated.class);
    replace(api, Paths.REPLACE_SECRET, "replaceSecret", "secret");
    replace(api, Paths.REPLACE_CONFIG, "replaceConfig", "config");
  }

  private static void replace(OpenApi api, String path, String id, String kind) {
    api.post(
            path,
            id,
            "Gives a %1$s other bytes, and updates every service that uses it. Data is base64. A new %1$s takes over the name."
                .formatted(kind))
        .takes(JSON, object(Map.of("Data", TEXT, "Version", NUMBER)))
        .mayAnswer(409, CHANGED)
        .answers(ReplaceAnswer.class);
  }
}
