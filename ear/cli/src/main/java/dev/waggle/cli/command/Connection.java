package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A connection to a node. {@link Target} chooses it. */
public interface Connection extends AutoCloseable {
  String HOST_ADVICE =
      "set DOCKER_HOST or a context to a Waggle manager, like ssh://root@HOST or unix:///var/lib/waggle/waggle.sock";

  /** Returns the address or Docker context, for error messages. */
  String name();

  /** Reads an answer to its end. */
  interface AnswerReader<T> {
    T read(LocalHttpExchange exchange) throws IOException;
  }

  <T> T send(String method, String path, String json, Duration limit, AnswerReader<T> reader)
      throws IOException;

  default HttpAnswer send(String method, String path, String json, Duration limit)
      throws IOException {
    return send(method, path, json, limit, LocalHttpExchange::answer);
  }

  /** Opens another connection, which the caller closes. */
  Duplex open() throws IOException;

  @Override
  default void close() {}

  /** Sends a GET for optional details. Returns empty on any failure. */
  default Optional<byte[]> tryGet(String path, Duration limit) {
    return trySend("GET", path, limit).filter(HttpAnswer::isSuccess).map(HttpAnswer::body);
  }

  /** Returns empty if there is no answer. */
  default Optional<HttpAnswer> trySend(String method, String path, Duration limit) {
    try {
      return Optional.of(send(method, path, "", limit));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the error as a failure, or says that this is not Waggle. */
  default Failure refused(DockerClient.ErrorResponse error, Duration limit) {
    return isOtherProduct(error, limit) ? new Failure(notWaggle()) : Failure.of(error);
  }

  /** Whether the error comes from another product, such as Docker's engine. */
  default boolean isOtherProduct(DockerClient.ErrorResponse error, Duration limit) {
    record Platform(String name) {}
    record Product(Platform platform) {}
    return (error.isUnknownRoute() || !error.hasMessage())
        && tryGet("/version", limit)
            .map(json -> EngineJson.api().fromJson(json, Product.class).platform().name())
            .filter(product -> !product.equals("Waggle"))
            .isPresent();
  }

  default String get(String path) {
    return request("GET", path, "", "");
  }

  default <T> T get(String path, Class<T> type) {
    return EngineJson.api().fromJson(get(path), type);
  }

  default <T> List<T> list(String path, Class<T> element) {
    return EngineJson.api().listFromJson(get(path).getBytes(UTF_8), element);
  }

  /** If the outcome is unknown, the failure ends with {@code advice}. */
  default <T> T post(String path, Object body, Class<T> type, String advice) {
    String answer = request("POST", path, EngineJson.api().toJson(body), "; " + advice);
    return EngineJson.api().fromJson(answer, type);
  }

  default void delete(String path) {
    request("DELETE", path, "", "");
  }

  private String request(String method, String path, String json, String advice) {
    // Longer than a manager waits for a leader, so that the user sees the manager's error.
    Duration limit = Duration.ofMinutes(1);
    try {
      return new String(DockerClient.bodyOf(send(method, path, json, limit)), UTF_8);
    } catch (DockerClient.ErrorResponse error) {
      String reason = refused(error, limit).line();
      throw new Failure(error.isTemporary() ? reason + advice : reason);
    } catch (IOException e) {
      throw new Failure(unreachable(e).line() + advice);
    }
  }

  default String notWaggle() {
    return name() + " is not Waggle: " + HOST_ADVICE;
  }

  default Failure unreachable(IOException cause) {
    String advice =
        name().startsWith("tcp:") ? "check DOCKER_TLS_VERIFY and DOCKER_CERT_PATH" : HOST_ADVICE;
    return new Failure(
        "no answer from %s (%s): start the node, or %s"
            .formatted(name(), cause.getMessage(), advice));
  }

  /** A direct connection to a unix socket, without the docker CLI. */
  record Local(Path socket) implements Connection {
    @Override
    public Duplex open() throws IOException {
      return Duplex.of(socket);
    }

    @Override
    public String name() {
      return "unix://" + socket;
    }

    @Override
    public <T> T send(
        String method, String path, String json, Duration limit, AnswerReader<T> reader)
        throws IOException {
      try (LocalHttpExchange exchange = new LocalHttp(socket).send(method, path, json, limit)) {
        return reader.read(exchange);
      }
    }
  }
}
