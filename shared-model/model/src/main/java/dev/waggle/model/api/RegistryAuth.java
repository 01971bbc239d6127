package dev.waggle.model.api;

import dev.waggle.model.policy.RegistryPrefix;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The value of {@code X-Registry-Auth}: JSON, in either alphabet of Base64. */
public final class RegistryAuth {
  private static final Pattern SERVER =
      Pattern.compile("(?i)\"serveraddress\"\\s*+:\\s*+\"([^\"]++)");

  private static final Pattern BASE64 = Pattern.compile("[\\w+/=-]{1,65536}");

  private RegistryAuth() {}

  /** Whether the value has only the characters of Base64, so that it is safe in a header line. */
  public static boolean isWellFormed(String header) {
    return BASE64.matcher(header).matches();
  }

  /** Whether the login names a registry, and it is not the image's. */
  public static boolean isForOtherRegistry(String header, String image) {
    try {
      Matcher server = SERVER.matcher(new String(decode(header), StandardCharsets.UTF_8));
      return server.find() && !host(server.group(1)).equals(host(RegistryPrefix.hostOf(image)));
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /**
   * The JSON's bytes; none for a blank value.
   *
   * @throws IllegalArgumentException if it is not Base64
   */
  public static byte[] decode(String header) {
    return Base64.getUrlDecoder().decode(header.strip().replace('+', '-').replace('/', '_'));
  }

  /** Ignores a default port, and the backslashes with which some clients escape slashes. */
  private static String host(String address) {
    return RegistryPrefix.hostOfServer(
        address
            .strip()
            .toLowerCase(Locale.ROOT)
            .replace("\\", "")
            .replaceFirst(":(?:443|80)(?=/|$)", ""));
  }
}
