package dev.waggle.manager.app;

import dev.waggle.manager.adapter.node.Addresses;
import dev.waggle.manager.app.console.ConsoleOptions;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.HostAndPort;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/**
 * The settings of a node, read once at start-up and checked before anything is opened. The names
 * are those of {@code bin/waggle node}'s options: {@code waggle.raft.port} is {@code --raft-port}.
 *
 * @param listen {@code ADDR:PORT} of the cluster port if given; overrides the address that init and
 *     join request
 * @param raftPort if given; else the cluster port + 1
 * @param advertise the address advertised to other nodes, if given
 * @param engineSocket the engine's unix socket; empty on the process runtime
 * @param join {@code TOKEN@ADDR:PORT} to join at start
 * @param moved the data directory was moved to this machine on purpose
 * @param acceptedLostRecord the name of the damaged last record of the log that is accepted as
 *     lost, or true
 * @param exitOnFailure whether a failed start ends the JVM
 * @param console where the console listens
 * @param metrics {@code ADDR:PORT} for health and metrics without authentication, if given
 */
public record ManagerConfig(
    Path dataDir,
    Optional<String> listen,
    Optional<Integer> raftPort,
    Optional<String> advertise,
    Optional<Path> engineSocket,
    Optional<String> join,
    String hostname,
    boolean moved,
    Optional<String> acceptedLostRecord,
    boolean exitOnFailure,
    ConsoleOptions console,
    Optional<String> metrics) {

  /**
   * @throws IllegalArgumentException with one line that names the setting that is wrong
   */
  public static ManagerConfig from(Config config, String hostname) {
    String runtime = text(config, "waggle.runtime").orElse("docker");
    if (!runtime.equals("docker") && !runtime.equals("process")) {
      throw new IllegalArgumentException(
          "waggle.runtime must be docker or process, not " + runtime);
    }
    boolean process = runtime.equals("process");
    ManagerConfig parsed =
        new ManagerConfig(
            Path.of(text(config, "waggle.data.dir").orElse("/var/lib/waggle")).toAbsolutePath(),
            text(config, "waggle.listen"),
            text(config, "waggle.raft.port").map(port -> number("waggle.raft.port", port)),
            text(config, "waggle.advertise"),
            process ? Optional.empty() : Optional.of(socket(text(config, "waggle.engine"))),
            text(config, "waggle.join"),
            text(config, "waggle.hostname").orElse(hostname),
            text(config, "waggle.moved").filter("true"::equals).isPresent(),
            text(config, "waggle.accept.cut").filter(name -> !name.equals("false")),
            text(config, "waggle.exit.on.failure").filter("true"::equals).isPresent(),
            ConsoleOptions.of(
                text(config, "waggle.console"),
                text(config, "waggle.console.cert"),
                text(config, "waggle.console.key")),
            text(config, "waggle.metrics").map(ManagerConfig::metricsAddress));
    parsed.joinRequest();
    return parsed;
  }

  /**
   * Converts {@code --join TOKEN@ADDR:PORT} into an API join request.
   *
   * @throws IllegalArgumentException if the value is malformed; the message omits the token
   */
  Optional<SwarmJoinRequest> joinRequest() {
    return join.map(text -> {
      int at = text.indexOf('@');
      if (at < 1) {
        throw new IllegalArgumentException("waggle.join must look like TOKEN@ADDR:PORT");
      }
      return new SwarmJoinRequest(
          Optional.of(Addresses.DEFAULT_LISTEN),
          advertise,
          Optional.empty(),
          Optional.of(List.of(text.substring(at + 1))),
          Optional.of(text.substring(0, at)),
          Optional.empty(),
          Extra.NONE);
    });
  }

  @Override
  public String toString() {
    return "ManagerConfig[" + dataDir + ", " + listen + ", join ***]";
  }

  static Optional<String> text(Config config, String key) {
    return config.getOptionalValue(key, String.class).filter(value -> !value.isBlank());
  }

  static int number(String key, String value) {
    try {
      int port = Integer.parseInt(value);
      if (port < 1 || port > 65_535) {
        throw new NumberFormatException(value);
      }
      return port;
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(key + " must be a port number, not " + value, e);
    }
  }

  private static String metricsAddress(String text) {
    if (HostAndPort.parse(text)
        .filter(at -> at.isWellFormed() && Integer.parseInt(at.port()) > 0)
        .isEmpty()) {
      throw new IllegalArgumentException("waggle.metrics must look like ADDR:PORT, not " + text);
    }
    return text;
  }

  private static Path socket(Optional<String> url) {
    URI engine = URI.create(url.orElse("unix:///var/run/docker.sock"));
    if (!"unix".equals(engine.getScheme()) || engine.getPath() == null) {
      throw new IllegalArgumentException(
          "waggle.engine must look like unix:///path/to/docker.sock, not " + engine);
    }
    return Path.of(engine.getPath());
  }
}
