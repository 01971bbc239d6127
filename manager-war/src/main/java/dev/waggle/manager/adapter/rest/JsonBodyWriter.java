package dev.waggle.manager.adapter.rest;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.list.CachedList;
import dev.waggle.node.Hosting;
import dev.waggle.node.WorkLimiter;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.MessageBodyWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.time.Duration;

/**
 * Writes answers with {@link EngineJson}; the body ends in a newline, as Docker's does. A large one
 * is never in memory as a whole, however slowly its client reads.
 */
public final class JsonBodyWriter implements MessageBodyWriter<JsonBody> {
  /**
   * The limit on concurrent large responses. Each holds a cluster state and a thread until it is
   * read. The bundled server has 64 threads; one shared with other applications may have 32.
   */
  static final int MAX_RUNNING = Hosting.shared() ? 4 : 24;

  private static final int MAX_WAITING = Hosting.shared() ? 4 : 16;

  private final WorkLimiter limiter =
      new WorkLimiter(MAX_RUNNING, MAX_WAITING, Duration.ofSeconds(10));

  @Override
  public boolean isWriteable(
      Class<?> type, Type generic, Annotation[] annotations, MediaType mediaType) {
    return type == JsonBody.class;
  }

  @Override
  public void writeTo(
      JsonBody body,
      Class<?> type,
      Type generic,
      Annotation[] annotations,
      MediaType mediaType,
      MultivaluedMap<String, Object> headers,
      OutputStream out)
      throws IOException {
    try (AnswerStream answer = new AnswerStream(headers, out, limiter)) {
      if (body.value() instanceof CachedList<?, ?> list) {
        list.writeJson(answer);
      } else {
        EngineJson.api().writeJson(body.value(), answer);
      }
      answer.write('\n');
      answer.end();
    }
  }
}
