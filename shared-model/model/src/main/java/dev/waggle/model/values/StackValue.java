package dev.waggle.model.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.spec.Payload;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;

/**
 * One of a stack's values.
 *
 * @param content a file's bytes, or a variable's template as in {@link EnvText}
 * @param at {@link Instant#EPOCH} until it is stored
 * @param byKey whether a stack's key has chosen the content
 * @param secrets the secrets that it fills, if an administrator uses it for nothing else
 */
@RecordBuilder
public record StackValue(
    ValueKey key, Payload content, String by, Instant at, boolean byKey, List<String> secrets)
    implements StackValueBuilder.With {
  public StackValue {
    secrets = List.copyOf(secrets);
  }

  public static Payload content(String template) {
    return Payload.owning(template.getBytes(UTF_8));
  }

  public String template() {
    return new String(content.bytes(), UTF_8);
  }

  public String literal() {
    return EnvText.literal(template());
  }
}
