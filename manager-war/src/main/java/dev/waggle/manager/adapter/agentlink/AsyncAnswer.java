package dev.waggle.manager.adapter.agentlink;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The response to an asynchronous request. It is sent once: with the result, or with 503 if no
 * result arrives before the timeout.
 */
final class AsyncAnswer implements AsyncListener {
  private static final long TIMEOUT_MILLIS = 10_000;

  private final AsyncContext async;
  private final AtomicBoolean sent = new AtomicBoolean();

  private AsyncAnswer(AsyncContext async) {
    this.async = async;
  }

  @FunctionalInterface
  interface Body {
    void write(HttpServletResponse response) throws IOException;
  }

  static AsyncAnswer start(HttpServletRequest request) {
    return start(request, TIMEOUT_MILLIS);
  }

  static AsyncAnswer start(HttpServletRequest request, long timeoutMillis) {
    AsyncContext async = request.startAsync();
    async.setTimeout(timeoutMillis);
    AsyncAnswer answer = new AsyncAnswer(async);
    async.addListener(answer);
    return answer;
  }

  void send(Body body) {
    if (!sent.compareAndSet(false, true)) {
      return;
    }
    try {
      body.write((HttpServletResponse) async.getResponse());
    } catch (IOException _) {
      // The agent has disconnected and will retry.
    } finally {
      async.complete();
    }
  }

  @Override
  public void onTimeout(AsyncEvent event) {
    send(response -> Answers.fail(response, 503, Answers.TRY_AGAIN));
  }

  @Override
  public void onComplete(AsyncEvent event) {
    sent.set(true);
  }

  @Override
  public void onError(AsyncEvent event) {
    sent.set(true);
  }

  @Override
  public void onStartAsync(AsyncEvent event) {
    throw new AssertionError("an answer is waited for once");
  }
}
