package dev.waggle.cli.command;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The Docker API on the socket of a node or an engine. A request throws an {@link ErrorResponse} if
 * its status is not 2xx, another {@link IOException} if it gets no answer, and a {@link
 * MalformedJsonException} if the answer is not of the wanted type.
 */
public final class DockerClient {
  private final LocalHttp http;
  private final Duration timeout;

  /** A non-2xx response. The message is the server's, or the status if it sent none. */
  public static final class ErrorResponse extends IOException {
    private final int status;
    private final String message;
    private final boolean hasMessage;

    private ErrorResponse(int status, Optional<String> message) {
      this.message = message.orElse("status " + status);
      this.status = status;
      this.hasMessage = message.isPresent();
    }

    @Override
    public String getMessage() {
      return message;
    }

    public int status() {
      return status;
    }

    public boolean hasMessage() {
      return hasMessage;
    }

    /** Compares the message, because a missing object also has status 404. */
    public boolean isUnknownRoute() {
      return message.equals("page not found");
    }

    /** Whether a retry may succeed. As in Docker, only its text marks a 500 as temporary. */
    public boolean isTemporary() {
      return isUnavailable()
          || message.matches(
              "(?s).*(does not have a leader|lost leader status|deadline exceeded).*");
    }

    /** Returns whether the status is 503, as without a leader. A write may still be applied. */
    public boolean isUnavailable() {
      return status == 503;
    }
  }

  /** A request, passed to a helper that translates its failures into the command's messages. */
  public interface Call<T> {
    T send(String path) throws IOException;
  }

  private record ErrorBody(String message) {}

  /** The timeout covers the whole of each request. */
  public DockerClient(Path socket, Duration timeout) {
    this.http = new LocalHttp(socket);
    this.timeout = timeout;
  }

  public boolean answersPing() {
    return http.answersPing();
  }

  public byte[] get(String path) throws IOException {
    return bodyOf(http.get(path, timeout));
  }

  public <T> T get(String path, Class<T> type) throws IOException {
    return EngineJson.api().fromJson(get(path), type);
  }

  public <T> List<T> list(String path, Class<T> element) throws IOException {
    return EngineJson.api().listFromJson(get(path), element);
  }

  public byte[] post(String path, Object body) throws IOException {
    return bodyOf(http.post(path, EngineJson.api().toJson(body), timeout));
  }

  public <T> T post(String path, Object body, Class<T> type) throws IOException {
    return EngineJson.api().fromJson(post(path, body), type);
  }

  public byte[] delete(String path) throws IOException {
    return bodyOf(http.delete(path, timeout));
  }

  /** Sends a POST whose response may have any size. The caller checks the status. */
  public LocalHttpExchange stream(String path, Object body) throws IOException {
    return http.send("POST", path, EngineJson.api().toJson(body), timeout);
  }

  public static ErrorResponse error(HttpAnswer answer) {
    Optional<String> message;
    try {
      message = Optional.of(EngineJson.api().fromJson(answer.body(), ErrorBody.class).message());
    } catch (MalformedJsonException e) {
      message = Optional.empty();
    }
    return new ErrorResponse(answer.status(), message.filter(text -> !text.isBlank()));
  }

  static byte[] bodyOf(HttpAnswer answer) throws ErrorResponse {
    if (!answer.isSuccess()) {
      throw error(answer);
    }
    return answer.body();
  }
}
