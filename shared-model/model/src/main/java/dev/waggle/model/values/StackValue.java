package dev.waggle.model.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.spec.Payload;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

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
  private static final Pattern SECRET_NAME =
      Pattern.compile(
          "(?i).*(PASS(WORD|WD|PHRASE)?|SECRET|TOKEN|KEY|CREDENTIAL|DSN|SALT|_PW|_PWD)S?(_(?!FILE$|PATH$).*)?");
  private static final Pattern URL_LOGIN = Pattern.compile("://[^/:@\\s]*+:[^/@\\s]++@");

  public StackValue {
    secrets = List.copyOf(secrets);
  }

  public static Payload content(String template) {
    return Payload.owning(template.getBytes(UTF_8));
  }

  /** Guesses by the name, or by a password in a URL. */
  public boolean looksSecret() {
    return looksSecret(key.name(), template());
  }

  public static boolean looksSecret(String name, String text) {
    return !text.matches("(?i)|true|false|on|off|yes|no|\\d{1,4}")
        && (SECRET_NAME.matcher(name).matches() || URL_LOGIN.matcher(text).find());
  }

  public String template() {
    return new String(content.bytes(), UTF_8);
  }

  public String literal() {
    return EnvText.literal(template());
  }
}
