package dev.waggle.manager.app.site;

import dev.waggle.manager.core.reading.site.Visit.Page;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;

/** Reads the header {@code Location}. */
public final class Locations {
  private Locations() {}

  /** Empty unless it is a web address with the usual port. */
  public static Optional<Page> resolve(Page from, String location) {
    URI to;
    try {
      URI base = URI.create((from.secure() ? "https://" : "http://") + from.host() + from.path());
      // URI resolves a bare query by an older rule than browsers do.
      String whole = location.startsWith("?") ? base.getRawPath() + location : location;
      to = URI.create(base.resolve(whole).toASCIIString());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
    boolean secure = "https".equalsIgnoreCase(to.getScheme());
    if (to.getHost() == null
        || !(secure || "http".equalsIgnoreCase(to.getScheme()))
        || (to.getPort() != -1 && to.getPort() != (secure ? 443 : 80))) {
      return Optional.empty();
    }
    String path =
        (to.getRawPath().isEmpty() ? "/" : to.getRawPath())
            + (to.getRawQuery() == null ? "" : "?" + to.getRawQuery());
    return Optional.of(new Page(secure, to.getHost().toLowerCase(Locale.ROOT), path));
  }
}
