package dev.waggle.manager.app.console;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.ClusterPortTls;
import dev.waggle.manager.adapter.security.ConsoleTls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The console's TLS certificate. Guarded by the lock of {@link ConsolePort}. */
public final class ConsoleCertificate {
  /** Stores the console's last certificate from the swarm's CA. The file holds no secret. */
  static final String FILE = "console.crt";

  private final ConsoleOptions options;
  private final ConsoleCacheFile cache;
  private final Function<List<String>, Optional<ClusterPortTls>> swarmTls;
  private Optional<Object> source = Optional.empty();
  private Optional<ConsoleTls> current = Optional.empty();

  /**
   * Reads the operator's files at once, so that a wrong one stops the node's start.
   *
   * @param swarmTls returns the manager's certificate with the given extra names; empty on a worker
   * @throws IllegalArgumentException if the files cannot be used
   */
  public ConsoleCertificate(
      ConsoleOptions options,
      Path directory,
      Function<List<String>, Optional<ClusterPortTls>> swarmTls) {
    this.options = options;
    this.cache = new ConsoleCacheFile(directory.resolve(FILE));
    this.swarmTls = swarmTls;
    if (options.own().isPresent()) {
      refresh();
    }
  }

  Optional<ConsoleTls> current() {
    return current;
  }

  /**
   * Reloads the certificate if the files or the manager's certificate have changed.
   *
   * @throws IllegalArgumentException if the new certificate is unusable; the old one stays in use
   */
  void refresh() {
    if (options.own().isPresent()) {
      loadFromFiles(options.own().get());
    } else {
      options
          .listen()
          .map(Addressing::host)
          .map(List::of)
          .flatMap(swarmTls)
          .ifPresent(this::loadFromSwarm);
    }
  }

  private void loadFromFiles(ConsoleOptions.PemFiles files) {
    try {
      String chain = Files.readString(files.certificate(), StandardCharsets.ISO_8859_1);
      String key = Files.readString(files.key(), StandardCharsets.ISO_8859_1);
      Optional<Object> digest = Optional.of(Secrets.proof(chain, key));
      if (!digest.equals(source)) {
        current = Optional.of(ConsoleTls.of(chain, key));
        source = digest;
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot read " + e.getMessage() + ": check --console-cert and --console-key", e);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "cannot use --console-cert %s with --console-key %s: %s"
              .formatted(files.certificate(), files.key(), e.getMessage()),
          e);
    }
  }

  private void loadFromSwarm(ClusterPortTls portTls) {
    if (source.equals(Optional.of(portTls))) {
      cache.retry();
      return;
    }
    Optional<String> previousPem = cache.read();
    try {
      ConsoleTls next = ConsoleTls.of(portTls, previousPem);
      cache.write(next.certificatePem());
      current = Optional.of(next);
      source = Optional.of(portTls);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "cannot create the console's certificate: " + e.getMessage(), e);
    }
  }
}
