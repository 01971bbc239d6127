package dev.waggle.agent.adapter.engine.docker;

import com.github.dockerjava.transport.DockerHttpClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** A connection to a real engine that breaks during one request, which the engine may finish. */
final class LossyTransport implements DockerHttpClient {
  private final DockerHttpClient engine;
  private String breaksAt = "";
  private Optional<Request> unanswered = Optional.empty();

  LossyTransport(DockerHttpClient engine) {
    this.engine = engine;
  }

  /** Holds back the next request that matches, such as {@code POST .*start}, and fails it. */
  void breakAt(String pattern) {
    breaksAt = pattern;
  }

  /** Lets the engine carry out that request, and returns the status that nobody has heard. */
  int finish() {
    try (Response lost = engine.execute(unanswered.orElseThrow())) {
      return lost.getStatusCode();
    }
  }

  @Override
  public Response execute(Request request) {
    if (!(request.method() + " " + request.path().replaceFirst("\\?.*", "")).matches(breaksAt)) {
      return engine.execute(request);
    }
    breaksAt = "";
    unanswered = Optional.of(request);
    throw new UncheckedIOException(new IOException("connection reset"));
  }

  @Override
  public void close() throws IOException {
    engine.close();
  }
}
