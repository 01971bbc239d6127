package dev.waggle.manager.adapter.history;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import jakarta.persistence.PersistenceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.ssl.DefaultJavaSSLFactory;

/**
 * Verifies the PostgreSQL server if the URL has no TLS settings. Such URLs were always accepted, so
 * a server that cannot be verified is used with a warning. But once verified, a server must always
 * pass, or a man in the middle could simply refuse TLS. Confined to one thread.
 */
final class PostgresTrust {

  private static final Logger LOG = System.getLogger(PostgresTrust.class.getName());
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1]");

  /** The ways to verify a server, the strongest first. */
  private static final List<Consumer<PGSimpleDataSource>> CHECKS =
      List.of(
          // Verify against sslrootcert or ~/.postgresql/root.crt, then the JVM's trust store.
          source -> source.setSslMode("verify-full"),
          source -> {
            source.setSslMode("verify-full");
            source.setSslfactory(DefaultJavaSSLFactory.class.getName());
          },
          // With SCRAM channel binding, the TLS peer proves that it knows the password.
          source -> {
            source.setSslMode("require");
            source.setChannelBinding("require");
          });

  private final PostgresAddress address;
  private final Path markerFile;
  private boolean warned;

  /**
   * @param directory the history's directory, where the verified address is stored
   */
  PostgresTrust(PostgresAddress address, Path directory) {
    this.address = address;
    this.markerFile = directory.resolve("postgres.verified");
  }

  /**
   * Connections with the strongest check that the server passes.
   *
   * @throws RuntimeException if the server is unreachable, or was verified before and is not now
   */
  DataSource source() {
    if (address.hasTlsOptions()) {
      return address.source();
    }
    String reason = "";
    for (Consumer<PGSimpleDataSource> check : CHECKS) {
      PGSimpleDataSource source = address.source();
      check.accept(source);
      try {
        source.getConnection().close();
        markVerified();
        return source;
      } catch (SQLException e) {
        if (e.getCause() instanceof ConnectException
            || e.getCause() instanceof SocketTimeoutException) {
          throw new PersistenceException(e);
        }
        reason = String.valueOf(e.getMessage());
      }
    }
    return unverified(reason);
  }

  private DataSource unverified(String reason) {
    if (wasVerified()) {
      throw new IllegalStateException(
          ("the server was verified before, and now fails every check (%s). If you have changed it,"
                  + " set sslmode in waggle.history.url, or delete %s")
              .formatted(reason, markerFile));
    }
    PGSimpleDataSource source = address.source();
    try {
      source.getConnection().close(); // throws on a wrong password, before we warn
    } catch (SQLException e) {
      throw new PersistenceException(e);
    }
    if (!warned && !Stream.of(source.getServerNames()).allMatch(LOOPBACK.asMatchPredicate())) {
      warned = true;
      LOG.log(
          Level.WARNING,
          ("the server of %s cannot be verified (%s), so whoever is on the way can read and change"
                  + " the history and get the password. Turn on TLS there and add"
                  + " sslmode=verify-full to waggle.history.url, or accept this with sslmode=prefer")
              .formatted(address, reason));
    }
    return source;
  }

  private boolean wasVerified() {
    try {
      return Files.exists(markerFile) && Files.readString(markerFile).equals(address.toString());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + markerFile, e);
    }
  }

  private void markVerified() {
    try {
      if (!wasVerified()) {
        Files.writeString(markerFile, address.toString(), CREATE, TRUNCATE_EXISTING, SYNC);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + markerFile, e);
    }
  }
}
