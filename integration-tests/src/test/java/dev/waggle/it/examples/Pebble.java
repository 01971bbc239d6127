package dev.waggle.it.examples;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The CA and name server of {@code tools/pebble}. They run outside the machines. */
public record Pebble(Hosts hosts, Path directory, Process process) implements AutoCloseable {
  static final int OUTSIDE = 254;

  public static Pebble start(Hosts hosts, Path directory, Duration lifetime) throws IOException {
    Command.of("../.ci/unpack-debian", directory.toString(), "forky", "pebble").run().required();
    List<String> line =
        List.of(
            "tools/pebble",
            directory.toString(),
            hosts.address(OUTSIDE),
            String.valueOf(lifetime.toSeconds()));
    ProcessBuilder builder = new ProcessBuilder(hosts.outside(line)).redirectErrorStream(true);
    builder.environment().putAll(hosts.environment());
    Process process = builder.redirectOutput(Path.of("target", "pebble.log").toFile()).start();
    FaultSwarm.eventually("pebble").until(() -> Files.exists(directory.resolve("root.crt")));
    return new Pebble(hosts, directory, process);
  }

  /** Makes the machine use this name server. Call it before its node starts. */
  public static void useNameServer(Hosts hosts, int host) {
    try {
      Files.writeString(
          hosts.directory(host).resolve("resolv.conf"),
          "nameserver " + hosts.address(OUTSIDE) + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the command that sets up the example {@code https} with this CA. */
  public String setup(String email) {
    return "ACME=https://%s/dir ACME_CA_FILE=%s/api.crt %s/https/setup %s"
        .formatted(hosts.address(OUTSIDE, 14000), directory, ExampleSwarm.EXAMPLES, email);
  }

  public void point(String name, int host) throws IOException {
    write("names", name, host);
  }

  public void pointOnlyForTheCa(String name, int host) throws IOException {
    write("ca-names", name, host);
  }

  private void write(String view, String name, int host) throws IOException {
    Files.writeString(
        directory.resolve(view).resolve(name), hosts.address(host) + " " + name + "\n");
  }

  /** Asks a machine for a site, as a client that trusts only this CA. Prints page and chain. */
  public Command.Answer visit(String name, int host) {
    String curl =
        "curl -fsS -m 20 --noproxy '*' -w '%%{certs}' --cacert %s/root.crt --connect-to ::%s: https://%s/"
            .formatted(directory, hosts.address(host), name);
    return new Command(hosts.outside(List.of("sh", "-c", curl)), hosts.environment()).run();
  }

  @Override
  public void close() {
    process.destroy();
  }
}
