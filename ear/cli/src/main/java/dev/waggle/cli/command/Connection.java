package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.DockerClient;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The way to the swarm that {@code docker} would reach. */
public interface Connection extends AutoCloseable {
  String CHOOSE =
      "set DOCKER_HOST or a context to a Waggle manager, like unix:///var/lib/waggle/waggle.sock";

  /** For messages. */
  String name();

  HttpAnswer send(String method, String path, String json, Duration limit) throws IOException;

  @Override
  default void close() {}

  /** One attempt, for what only adds to a message. */
  default Optional<byte[]> glance(String path, Duration limit) {
    try {
      return Optional.of(send("GET", path, "", limit))
          .filter(HttpAnswer::isSuccess)
          .map(HttpAnswer::body);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Whether the error comes from another product, such as Docker's engine. */
  default boolean isForeign(DockerClient.ErrorResponse error, Duration limit) {
    record Platform(String name) {}
    record Product(Platform platform) {}
    return (error.isUnknownRoute() || !error.isExplained())
        && glance("/version", limit)
            .map(json -> EngineJson.api().fromJson(json, Product.class).platform().name())
            .filter(product -> !product.equals("Waggle"))
            .isPresent();
  }

  /** The answer to a GET of one of Waggle's own routes. */
  default String fromLeader(String path) throws Failure {
    // Longer than a manager waits for a leader, so that its own reason arrives.
    Duration limit = Duration.ofMinutes(1);
    try {
      HttpAnswer answer = send("GET", path, "", limit);
      if (answer.isSuccess()) {
        return new String(answer.body(), UTF_8);
      }
      DockerClient.ErrorResponse error = DockerClient.error(answer);
      throw isForeign(error, limit) ? new Failure(notWaggle()) : Failure.of(error);
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  default String notWaggle() {
    return name() + " is not Waggle: " + CHOOSE;
  }

  default Failure unreachable(IOException cause) {
    String advice =
        name().startsWith("tcp:") ? "check DOCKER_TLS_VERIFY and DOCKER_CERT_PATH" : CHOOSE;
    return new Failure(
        "no answer from %s (%s): start the node, or %s"
            .formatted(name(), cause.getMessage(), advice));
  }

  /** A socket on this machine needs no {@code docker}. */
  record Local(Path socket) implements Connection {
    @Override
    public String name() {
      return "unix://" + socket;
    }

    @Override
    public HttpAnswer send(String method, String path, String json, Duration limit)
        throws IOException {
      try (LocalHttpExchange exchange = new LocalHttp(socket).send(method, path, json, limit)) {
        return exchange.answer();
      }
    }
  }

  /** Of {@code ~/.docker/config.json}. */
  record DockerConfig(String currentContext) {}

  /** Connects at the first request. */
  static Connection of(Caller caller, Optional<String> dataDirectory) {
    Path node =
        dataDirectory
            .map(caller.directory()::resolve)
            .orElse(caller.nodeDirectory())
            .resolve("waggle.sock");
    if (dataDirectory.isPresent()) {
      return new Local(node);
    }
    Optional<String> host = caller.setting("DOCKER_HOST");
    if (host.isPresent()) {
      return host.get().startsWith("unix:///")
          ? new Local(Path.of(host.get().substring("unix://".length())))
          : new DialStdio(caller, host.get());
    }
    String context = caller.setting("DOCKER_CONTEXT").orElseGet(() -> currentContext(caller));
    // The default context is the engine, which does not know Waggle's swarm.
    return context.equals("default") && Files.exists(node)
        ? new Local(node)
        : new DialStdio(caller, "context " + context);
  }

  private static String currentContext(Caller caller) {
    String home = caller.setting("HOME").orElse(System.getProperty("user.home"));
    Path file = Path.of(caller.setting("DOCKER_CONFIG").orElse(home + "/.docker"), "config.json");
    try {
      String name =
          Files.exists(file)
              ? EngineJson.api()
                  .fromJson(Files.readAllBytes(file), DockerConfig.class)
                  .currentContext()
              : "";
      return name.isEmpty() ? "default" : name;
    } catch (IOException | MalformedJsonException e) {
      return "of " + file; // docker decides: a guess could deploy to the wrong swarm
    }
  }
}
