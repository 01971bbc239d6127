package dev.waggle.manager.adapter.rest;

import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.StreamingOutput;
import java.util.Map;

/** Has {@link JsonBodyWriter} write responses, as {@code application/json} without a charset. */
public final class JsonAnswers implements ContainerResponseFilter {
  @Override
  public void filter(ContainerRequestContext request, ContainerResponseContext response) {
    Object answer = response.getEntity();
    if (answer != null && !(answer instanceof byte[] || answer instanceof StreamingOutput)) {
      response.setEntity(new JsonBody(unwrapError(answer)), null, MediaType.APPLICATION_JSON_TYPE);
    }
  }

  private static Object unwrapError(Object answer) {
    return answer instanceof RejectionMapper.ErrorAnswer error
        ? Map.of("message", error.message())
        : answer;
  }
}
