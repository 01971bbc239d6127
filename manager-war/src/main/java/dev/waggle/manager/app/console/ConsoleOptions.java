package dev.waggle.manager.app.console;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where the console listens, as the node's options say.
 *
 * @param listen {@code ADDR:PORT} for TLS; empty for plain HTTP on loopback
 * @param own the operator's certificate; empty for one of the swarm's CA
 */
public record ConsoleOptions(Optional<String> listen, Optional<PemFiles> own) {
  /** A certificate with its chain, and its key. */
  public record PemFiles(Path certificate, Path key) {}

  /**
   * @throws IllegalArgumentException with one line that names the setting that is wrong
   */
  public static ConsoleOptions of(
      Optional<String> listen, Optional<String> certificate, Optional<String> key) {
    if (certificate.isPresent() != key.isPresent()) {
      throw new IllegalArgumentException(
          "waggle.console.cert and waggle.console.key belong together: set both or neither");
    }
    if (certificate.isPresent() && listen.isEmpty()) {
      throw new IllegalArgumentException(
          "waggle.console.cert needs waggle.console, the address to listen on");
    }
    if (listen.filter(text -> !isAddress(text)).isPresent()) {
      throw new IllegalArgumentException(
          "waggle.console must look like ADDR:PORT, not " + listen.get());
    }
    return new ConsoleOptions(
        listen,
        certificate.map(file ->
            new PemFiles(
                Path.of(file).toAbsolutePath(), Path.of(key.orElseThrow()).toAbsolutePath())));
  }

  private static boolean isAddress(String text) {
    return text.matches("(\\[[0-9a-fA-F:.]+]|[\\w.-]+):[1-9]\\d{0,4}")
        && Integer.parseInt(text.substring(text.lastIndexOf(':') + 1)) <= 65_535;
  }
}
