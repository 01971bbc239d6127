package dev.waggle.model.task;

import dev.waggle.model.meta.Printable;
import java.util.regex.Pattern;

/** Finds credentials in a foreign program's error by their form, so no spec need name them. */
public final class Credentials {
  /** An equals sign and what it assigns. */
  public static final String VALUE = "=(?:[^\\s\":]|:(?=\\S))++";

  /**
   * The options of a mount that failed. They may be those of a volume that no spec describes. The
   * system's reason and the exit code behind them stay.
   */
  private static final Pattern MOUNT_DATA =
      Pattern.compile("(?s)(, data: ).*?((?:: [a-z][a-z /]*)?(?:: exit code -?\\d+)?)$");

  private static final Pattern URL_USER = Pattern.compile("(//)[^/\\s]*:[^/\\s]*(@)");
  private static final Pattern PASSWORD =
      Pattern.compile("(?i)(pass(?:word|wd|phrase)?|pwd|secret|token|key)" + VALUE);

  private Credentials() {}

  /** The error without mount options, a URL's login, and what is named like a password. */
  public static String without(String error) {
    return PASSWORD.matcher(withoutUnnamed(error)).replaceAll("$1=" + Printable.MORE);
  }

  /** The error without mount options and a URL's login. */
  public static String withoutUnnamed(String error) {
    String text = MOUNT_DATA.matcher(error).replaceFirst("$1" + Printable.MORE + "$2");
    return URL_USER.matcher(text).replaceAll("$1" + Printable.MORE + "$2");
  }
}
