package dev.waggle.manager.adapter.rest;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.list.CachedList;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.MessageBodyWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;

/**
 * Writes answers with the one codec; the body ends in a newline, as Docker's does. A large one is
 * never in memory as a whole, however slowly its client reads.
 */
public final class JsonBodyWriter implements MessageBodyWriter<JsonBody> {
  private final AnswerLimiter limiter =
      new AnswerLimiter(AnswerLimiter.AT_ONCE, AnswerLimiter.WAITING, AnswerLimiter.PATIENCE);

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
