package dev.waggle.manager.adapter.history;

import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * The PostgreSQL database that all managers copy their history into.
 *
 * @param url the JDBC URL; it may hold a password, so no message repeats it
 */
public record PostgresAddress(String url, Optional<String> user, Optional<String> password) {
  /** Checked first, because the driver logs a malformed URL, including its password. */
  private static final Pattern URL =
      Pattern.compile("jdbc:postgresql://[^/@?=\\s]+/[^/?=\\s]+(\\?\\S*)?");

  private static final int SOCKET_TIMEOUT_SECONDS = 60;

  /**
   * @throws IllegalArgumentException if the URL is not one of PostgreSQL
   */
  public PostgresAddress {
    if (!URL.matcher(url).matches() || org.postgresql.Driver.parseURL(url, null) == null) {
      throw new IllegalArgumentException(
          "waggle.history.url must look like jdbc:postgresql://HOST:5432/DATABASE (set the"
              + " user and password in waggle.history.user and waggle.history.password)");
    }
  }

  /** Whether the URL has explicit TLS settings. */
  boolean hasTlsOptions() {
    Properties options = org.postgresql.Driver.parseURL(url, null);
    return options != null
        && Stream.of("ssl", "sslmode", "sslfactory").anyMatch(options::containsKey);
  }

  /** Returns a data source, with the driver's defaults for options that the URL omits. */
  PGSimpleDataSource source() {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url);
    user.ifPresent(source::setUser);
    password.ifPresent(source::setPassword);
    source.setApplicationName("waggle");
    if (source.getSocketTimeout() == 0) {
      source.setSocketTimeout(SOCKET_TIMEOUT_SECONDS);
    }
    return source;
  }

  @Override
  public String toString() {
    return url.split("\\?", 2)[0];
  }
}
