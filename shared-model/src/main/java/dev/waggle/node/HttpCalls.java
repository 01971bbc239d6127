package dev.waggle.node;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * In place of {@link HttpClient#send}. On Java 17 that may count as pending for ever when it is
 * interrupted, which keeps the client's thread running. And its timeout does not cover the body.
 */
public final class HttpCalls {
  private HttpCalls() {}

  /**
   * The whole answer.
   *
   * @throws IOException if there is none within {@code limit}
   */
  public static HttpAnswer send(HttpClient client, HttpRequest request, Duration limit)
      throws IOException, InterruptedException {
    // The result of sendAsync passes through the common pool, which another application may block.
    CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
    BodyHandler<Boolean> reader =
        head ->
            BodySubscribers.mapping(
                BodySubscribers.ofByteArray(),
                body -> answer.complete(new HttpAnswer(head.statusCode(), body)));
    CompletableFuture<?> exchange =
        client
            .sendAsync(request, reader)
            .whenComplete(
                (done, thrown) ->
                    Optional.ofNullable(thrown).ifPresent(answer::completeExceptionally));
    try {
      return answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new HttpTimeoutException("request timed out");
    } finally {
      if (!answer.isDone()) {
        exchange.cancel(true);
      }
    }
  }
}
