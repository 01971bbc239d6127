package dev.waggle.it.examples;

import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Knot with the zone {@code example.com}, to which the name server of {@link Pebble} forwards. */
record NameServer(Process process) implements AutoCloseable {
  static final int PORT = 5353;

  /** The secret of the key {@code lego}, which may update the zone. */
  static final String SECRET = "dGhlIGtleSBvZiBhIHRlc3QncyBuYW1lIHNlcnZlcg==";

  static NameServer start(Hosts hosts, Path directory) throws IOException {
    String address = hosts.address(Pebble.OUTSIDE);
    Files.writeString(
        directory.resolve("example.com.zone"),
        """
        @ 1 SOA ns hostmaster 1 60 60 60 1
        @ 1 NS ns
        ns 1 A %s
        *.shop 1 A %s
        """
            .formatted(address, hosts.address(1)));
    Path settings =
        Files.writeString(
            directory.resolve("knot.conf"),
            """
            server:
              rundir: %1$s
              listen: %2$s@%3$d
            database:
              storage: %1$s
            key:
              - id: lego
                algorithm: hmac-sha256
                secret: %4$s
            acl:
              - id: lego
                key: lego
                action: update
            zone:
              - domain: example.com
                storage: %1$s
                acl: lego
            """
                .formatted(directory, address, PORT, SECRET));
    ProcessBuilder builder =
        new ProcessBuilder(hosts.outside(List.of("knotd", "-c", settings.toString())));
    builder.environment().putAll(hosts.environment());
    builder.redirectErrorStream(true).redirectOutput(Path.of("target", "knot.log").toFile());
    return new NameServer(builder.start());
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join(); // it writes its database once more
  }
}
