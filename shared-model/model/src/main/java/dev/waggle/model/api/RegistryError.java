package dev.waggle.model.api;

import java.util.regex.Pattern;

/** Why a pull or a lookup failed. Engines say it only in words: their status is mostly 500. */
public enum RegistryError {
  /** 401 or 403. Docker Hub also says this of a repository that does not exist. */
  DENIED,
  /** The registry has no such tag or repository. */
  NOT_FOUND,
  /** No verdict: a rate limit, a server error or a fault of the network. */
  UNAVAILABLE;

  /** Matches URLs, whose words mean nothing here. */
  private static final Pattern ADDRESS = Pattern.compile("https?://\\S+");

  private static final Pattern QUERY = Pattern.compile("\\?[^\\s\"]++");

  /** Matches what separates the parts of an image's name, even if URL-encoded. */
  private static final Pattern SEPARATOR = Pattern.compile("(?:%\\p{XDigit}{2}|[^\\w.-])+");

  private static final Pattern NO_VERDICT =
      Pattern.compile(
          "(?i)too ?many ?requests|(?:status|http|code) (?:429|5\\d\\d)\\b|dial tcp|proxyconnect|x509|by plugin|^(?:404 )?(?:page )?not found$");

  /** A proxy that refuses the tunnel: its status text follows the request, without a code. */
  private static final Pattern PROXY =
      Pattern.compile("(?:Get|Head|Post) (?:Forbidden|Access Denied)|(?i:proxy authentication)");

  private static final Pattern DENIAL =
      Pattern.compile(
          "(?i)unauthorized|denied|forbidden|authenticat|authorization|no basic auth|(?:status|http|code) 40[13]\\b");
  private static final Pattern ABSENCE = Pattern.compile("(?i)(?:manifest|name) unknown|not found");

  /** Reads an engine's message. Ignores the image's name, which the message quotes. */
  public static RegistryError of(String image, String message) {
    String rest = ADDRESS.matcher(message).replaceAll("");
    for (String part : SEPARATOR.splitAsStream(image).toList()) {
      // A part of a name touches a slash or follows a colon; the same word in a sentence does not.
      String word = Pattern.quote(part);
      rest = rest.replaceAll("(?<=[/:]|for )" + word + "\\b|\\b" + word + "(?=/|:\\w)", "x");
    }
    String words = SEPARATOR.matcher(rest).replaceAll(" ");
    if (NO_VERDICT.matcher(words).find() || PROXY.matcher(words).find()) {
      return UNAVAILABLE;
    }
    if (DENIAL.matcher(words).find()) {
      return DENIED;
    }
    return ABSENCE.matcher(words).find() ? NOT_FOUND : UNAVAILABLE;
  }

  /** Hides the queries of URLs in an engine's message: they may hold a signature. */
  public static String redact(String message) {
    return QUERY.matcher(message).replaceAll("?…");
  }
}
