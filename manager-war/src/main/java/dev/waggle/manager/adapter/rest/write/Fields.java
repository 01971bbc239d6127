package dev.waggle.manager.adapter.rest.write;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.validation.GoText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads a JSON object and rejects unknown fields. A refusal begins with the field's name, so that a
 * form can show it there, and never repeats a value.
 */
public final class Fields {
  private static final int LONGEST_NAME = 64;

  /** All members, each as its JSON text. */
  record Members(Extra extra) {}

  private final Map<String, String> members;

  private Fields(Members parsed, List<String> allowed) {
    members = parsed.extra().fields();
    for (String name : members.keySet()) {
      if (!allowed.contains(name)) {
        String quoted = GoText.quoted(name.substring(0, Math.min(name.length(), LONGEST_NAME)));
        throw refused("unknown field " + quoted + ": use " + String.join(", ", allowed));
      }
    }
  }

  static Fields of(byte[] body, String... allowed) {
    return of(RequestBody.decode(body, Members.class), allowed);
  }

  /** Decodes the body and rejects unknown fields: a misspelled one may be a precondition. */
  public static <T extends Record> T strict(byte[] body, Class<T> type) {
    of(
        body,
        Stream.of(type.getRecordComponents())
            .map(part -> EngineJson.fieldName(part.getName()))
            .toArray(String[]::new));
    return RequestBody.decode(body, type);
  }

  static Fields of(Members members, String... allowed) {
    return new Fields(members, List.of(allowed));
  }

  Optional<String> text(String name) {
    return read(name, "a string", json -> EngineJson.api().fromJson(json, String.class));
  }

  Optional<Long> number(String name) {
    return json(name)
        .map(json -> {
          if (!json.matches("[0-9]{1,18}")) {
            throw invalid(name, "must be a whole number, 0 or more");
          }
          return Long.valueOf(json);
        });
  }

  boolean flag(String name) {
    return read(name, "true or false", json -> EngineJson.api().fromJson(json, Boolean.class))
        .orElse(false);
  }

  Optional<Payload> bytes(String name) {
    return read(name, "base64 text", json -> EngineJson.api().fromJson(json, Payload.class));
  }

  List<Members> objects(String name) {
    return read(
            name,
            "a list of objects",
            json ->
                EngineJson.api().listFromJson(json.getBytes(StandardCharsets.UTF_8), Members.class))
        .orElse(List.of());
  }

  Optional<String> json(String name) {
    return Optional.ofNullable(members.get(name));
  }

  private <T> Optional<T> read(String name, String expected, Function<String, T> decode) {
    try {
      return json(name).map(decode);
    } catch (MalformedJsonException _) {
      throw invalid(name, "must be " + expected);
    }
  }

  static RejectedException invalid(String name, String reason) {
    return refused("invalid " + name + ": " + reason);
  }

  static RejectedException refused(String message) {
    return RejectedException.badParameter(message);
  }
}
