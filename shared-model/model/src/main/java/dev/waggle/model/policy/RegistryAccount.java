package dev.waggle.model.policy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.validation.ImageReference;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The content of a registry secret: {@code USER:PASSWORD}, as any editor or shell writes it. */
public final class RegistryAccount {
  /** The login is sent with each task. The longest cloud registry tokens are half this size. */
  private static final int MAX_BYTES = 8_192;

  /** A password may contain colons and line breaks, because it can be a JSON key file. */
  private static final Pattern LOGIN =
      Pattern.compile("(?s)\\x{FEFF}?+([^:\\s\"\\p{Cntrl}]++):(.*[^\r\n])[\r\n]*");

  private final String user;
  private final String password;

  private RegistryAccount(String user, String password) {
    this.user = user;
    this.password = password;
  }

  /** Parses a secret that {@link Labels#registry} accepted, or throws. No error quotes it. */
  public static RegistryAccount of(Payload data) {
    BadValue.unless(data.size() <= MAX_BYTES, "the secret must hold USER:PASSWORD in 8 KB at most");
    Matcher login = LOGIN.matcher(new String(data.bytes(), data.charset()));
    BadValue.unless(login.matches(), "the secret must hold USER:PASSWORD");
    return new RegistryAccount(login.group(1), login.group(2));
  }

  /** Returns {@code X-Registry-Auth}. containerd's image store needs the image's host in it. */
  public String authFor(String image) {
    String host = RegistryPrefix.host(ImageReference.repository(image).orElse(""));
    String server = RegistryPrefix.serverOf(host);
    String json =
        "{\"username\":%s,\"password\":%s,\"serveraddress\":%s}"
            .formatted(quoted(user), quoted(password), quoted(server));
    return Base64.getUrlEncoder().encodeToString(json.getBytes(UTF_8));
  }

  private static String quoted(String text) {
    return text.codePoints()
        .mapToObj(
            c -> c < ' ' || c == '"' || c == '\\' ? "\\u%04x".formatted(c) : Character.toString(c))
        .collect(Collectors.joining("", "\"", "\""));
  }
}
