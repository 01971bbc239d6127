package dev.waggle.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.node.http.HttpHead;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * An HTTP client for a unix socket: one connection for each request, each with a timeout.
 *
 * <p>The launcher uses it before the server starts, from {@code http.jar}. So this class and those
 * that it needs may use only the JDK.
 */
public final class LocalHttp {
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(10);

  private final Path socket;

  public LocalHttp(Path socket) {
    this.socket = socket;
  }

  public boolean answersPing() {
    try {
      return get("/_ping", PING_TIMEOUT).isSuccess();
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * @param headers whole lines such as {@code Name: value}; the caller has checked them
   * @throws IOException if nobody listens, or the answer is not complete within the limit
   */
  public HttpAnswer get(String path, Duration limit, String... headers) throws IOException {
    return exchange("GET", path, "", limit, headers);
  }

  /**
   * @param json the body; may be empty
   * @throws IOException as {@link #get}
   */
  public HttpAnswer post(String path, String json, Duration limit) throws IOException {
    return exchange("POST", path, json, limit);
  }

  public HttpAnswer exchange(
      String method, String path, String json, Duration limit, String... headers)
      throws IOException {
    try (LocalHttpExchange exchange = send(method, path, json, limit, headers)) {
      return exchange.answer();
    }
  }

  /**
   * Sends a request. The caller reads the response, which may have any size, and closes it.
   *
   * @param limit the timeout until the end of the response
   */
  public LocalHttpExchange send(
      String method, String path, String json, Duration limit, String... headers)
      throws IOException {
    return LocalHttpExchange.send(
        socket,
        request(
            method, path, json, Stream.concat(Stream.of("Connection: close"), Stream.of(headers))),
        limit);
  }

  public static byte[] request(String method, String path, String json, Stream<String> headers)
      throws IOException {
    byte[] body = json.getBytes(UTF_8);
    HttpHead head = HttpHead.request(method, path, "waggle").with(headers.toArray(String[]::new));
    if (body.length > 0) {
      head = head.with("Content-Type: application/json");
    }
    if (method.equals("POST")) {
      head = head.with("Content-Length: " + body.length);
    }
    byte[] bytes = head.bytes();
    return ByteBuffer.allocate(bytes.length + body.length).put(bytes).put(body).array();
  }
}
