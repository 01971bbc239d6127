package dev.waggle.model.task;

import dev.waggle.model.meta.Printable;
import java.util.regex.Pattern;

/** Redacts whatever looks like a credential from another program's error message. */
public final class Credentials {
  /** Matches an equals sign and the value after it. */
  public static final String VALUE = "=(?:[^\\s\":]|:(?=\\S))++";

  /**
   * Matches the options of a failed mount, which may belong to a volume that no spec describes. The
   * system's error and the exit code after them are kept.
   */
  private static final Pattern MOUNT_DATA =
      Pattern.compile("(?s)(, data: ).*?((?:: [a-z][a-z /]*)?(?:: exit code -?\\d+)?)$");

  private static final Pattern URL_USER = Pattern.compile("(//)[^/\\s]*:[^/\\s]*(@)");
  private static final Pattern PASSWORD =
      Pattern.compile("(?i)(pass(?:word|wd|phrase)?|pwd|secret|token|key)" + VALUE);

  private Credentials() {}

  /** The error without mount options, a URL's login, and values of password-like keys. */
  public static String redact(String error) {
    return PASSWORD.matcher(redactMountAndUrl(error)).replaceAll("$1=" + Printable.ELLIPSIS);
  }

  public static String redactMountAndUrl(String error) {
    String text = MOUNT_DATA.matcher(error).replaceFirst("$1" + Printable.ELLIPSIS + "$2");
    return URL_USER.matcher(text).replaceAll("$1" + Printable.ELLIPSIS + "$2");
  }
}
