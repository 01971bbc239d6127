package dev.waggle.agent.adapter.engine.docker.pull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

/** The body of an engine's error response. */
public final class EngineError {
  private static final ObjectMapper JSON = new ObjectMapper();

  private EngineError() {}

  /**
   * The message in {@code {"message":"…"}}, also behind docker-java's prefix; else all the text.
   */
  public static String message(String text) {
    try {
      return JSON.readTree(text.replaceFirst("^(Status \\d+: )+", "")).path("message").asText(text);
    } catch (JsonProcessingException _) {
      return text;
    }
  }
}
