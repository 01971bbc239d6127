package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.meta.Release;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The Docker API of a node or an engine. {@link Target} chooses the node. */
public interface Connection extends AutoCloseable {
  String HOST_ADVICE =
      "set DOCKER_HOST or a context to a Waggle manager, like ssh://root@HOST or unix:///var/lib/waggle/waggle.sock";

  /** Longer than a manager waits for a leader, so that the user sees the manager's error. */
  Duration TIMEOUT = Duration.ofMinutes(1);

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
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Returns the error as a failure, or says that this is not Waggle. */
  default Failure refused(ErrorResponse error, Duration limit) {
    return isOtherProduct(error, limit) ? new Failure(notWaggle()) : Failure.of(error);
  }

  /** Whether the error comes from another product, such as Docker's engine. */
  default boolean isOtherProduct(ErrorResponse error, Duration limit) {
    return (error.isUnknownRoute() || !error.hasMessage())
        && ServerVersion.of(this, limit).filter(server -> !server.isWaggle()).isPresent();
  }

  /** Fails at a manager that is too old: it would skip checks, or ignore a part of a request. */
  default void requireRelease(Duration limit) {
    if (ServerVersion.of(this, limit).filter(ServerVersion::isTooOld).isPresent()) {
      throw new Failure(Release.tooOld("the manager at " + name()));
    }
  }

  /** The timeout of each request below. */
  default Duration timeout() {
    return TIMEOUT;
  }

  /** Returns the answer's body. Throws an {@link ErrorResponse} unless its status is 2xx. */
  default byte[] call(String method, String path, String json) throws IOException {
    HttpAnswer answer = send(method, path, json, timeout());
    if (!answer.isSuccess()) {
      throw ErrorResponse.of(answer);
    }
    return answer.body();
  }

  default String get(String path) {
    return request("GET", path, "", "", body -> new String(body, UTF_8));
  }

  default <T> T get(String path, Class<T> type) {
    return request("GET", path, "", "", body -> EngineJson.api().fromJson(body, type));
  }

  default <T> List<T> list(String path, Class<T> element) {
    return request("GET", path, "", "", body -> EngineJson.api().listFromJson(body, element));
  }

  default byte[] post(String path, Object body) {
    return request("POST", path, EngineJson.api().toJson(body), "", answer -> answer);
  }

  /** If the outcome is unknown, the failure ends with {@code advice}, which may be empty. */
  default <T> T post(String path, Object body, Class<T> type, String advice) {
    String json = EngineJson.api().toJson(body);
    return request("POST", path, json, advice, answer -> EngineJson.api().fromJson(answer, type));
  }

  default void delete(String path) {
    request("DELETE", path, "", "", body -> body);
  }

  private <T> T request(
      String method, String path, String json, String advice, Function<byte[], T> parser) {
    try {
      return parser.apply(call(method, path, json));
    } catch (IOException | MalformedJsonException e) {
      throw failure(path, e, advice.isEmpty() ? "" : "; " + advice);
    }
  }

  /** Returns what a failed request throws. A malformed answer is left to the caller. */
  default RuntimeException failure(String path, Exception cause, String advice) {
    if (cause instanceof ErrorResponse error) {
      return new Failure(refused(error, timeout()).line() + (error.isTemporary() ? advice : ""));
    }
    return cause instanceof IOException silence
        ? new Failure(unreachable(silence).line() + advice)
        : (RuntimeException) cause;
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

  /**
   * A direct connection to a unix socket, without the docker CLI.
   *
   * @param wording replaces the usual failures. It gets the path, and an {@link ErrorResponse},
   *     another {@link IOException} if no answer came, or a {@link MalformedJsonException}.
   */
  record Local(
      Path socket,
      Duration timeout,
      Optional<BiFunction<String, Exception, RuntimeException>> wording)
      implements Connection {
    public Local(Path socket) {
      this(socket, TIMEOUT, Optional.empty());
    }

    /** Fails with the bare message of the server or the socket. */
    public Local(Path socket, Duration timeout) {
      this(
          socket,
          timeout,
          Optional.of((_, e) ->
              e instanceof MalformedJsonException malformed
                  ? malformed
                  : new Failure(String.valueOf(e.getMessage()))));
    }

    @Override
    public RuntimeException failure(String path, Exception cause, String advice) {
      return wording.isPresent()
          ? wording.get().apply(path, cause)
          : Connection.super.failure(path, cause, advice);
    }

    /** Sends a POST whose answer may have any size. The caller checks the status. */
    public LocalHttpExchange stream(String path, Object body) {
      try {
        return new LocalHttp(socket)
            .send("POST", path, EngineJson.api().toJson(body), timeout, Person.HEADER);
      } catch (IOException e) {
        throw failure(path, e, "");
      }
    }

    public boolean answersPing() {
      return new LocalHttp(socket).answersPing();
    }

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
      try (LocalHttpExchange exchange =
          new LocalHttp(socket).send(method, path, json, limit, Person.HEADER)) {
        return reader.read(exchange);
      }
    }
  }
}
