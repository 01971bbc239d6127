package dev.waggle.manager.adapter.rest;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.state.decision.RejectedException;
import java.nio.charset.StandardCharsets;

/** Decodes the body of a request. */
public final class RequestBody {
  private static final byte[] EMPTY_OBJECT = "{}".getBytes(StandardCharsets.UTF_8);

  private RequestBody() {}

  /**
   * The body as {@code type}; an empty one is the empty object.
   *
   * @throws RejectedException 400 with the decoder's message
   */
  public static <T> T decode(byte[] body, Class<T> type) {
    try {
      return EngineJson.api().fromClient(body.length == 0 ? EMPTY_OBJECT : body, type);
    } catch (MalformedJsonException e) {
      throw RejectedException.badParameter(String.valueOf(e.getMessage()));
    }
  }
}
