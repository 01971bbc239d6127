package dev.waggle.manager.adapter.gate.handler;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import io.netty.handler.codec.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The handlers of one request. Used on its event loop only. */
public final class HandlerChain {

  /** The chain's view of the client's connection. It executes on the connection's event loop. */
  public interface Client extends Executor {
    /** Never completes if the body is refused or the client leaves. */
    CompletableFuture<byte[]> wholeBody();

    boolean isDisconnected();
  }

  /** A handler, and the part of the path that the {@code *} in its pattern matched. */
  record Step(Handler handler, String name) {}

  private final ApiRequest original;
  private final List<Step> steps;
  private NextHop.@Nullable Rewritten rewritten;

  HandlerChain(ApiRequest request, List<Step> steps) {
    this.original = request;
    this.steps = steps;
  }

  /** Runs the handlers until one decides. Never fails: a refusal is an answer. */
  public CompletableFuture<NextHop> run(Client client) {
    return runFrom(0, client).thenCompose(this::applyFilter).exceptionally(NextHop::failed);
  }

  public void onSentToEngine(ClientConnection client) {
    steps.forEach(step -> step.handler().onSentToEngine(original, client));
  }

  /** Returns the first non-empty result of {@link Handler#filterAnswer}. */
  public Optional<AnswerFilter> filterAnswer() {
    return steps.stream()
        .flatMap(step -> step.handler().filterAnswer(original.withName(step.name())).stream())
        .findFirst();
  }

  private CompletableFuture<NextHop> applyFilter(NextHop hop) {
    if (!(hop instanceof NextHop.Answered local) || local.answer().status() != 200) {
      return completedFuture(hop);
    }
    return filterAnswer()
        .map(filter ->
            filter
                .apply(local.answer().body().getBytes(UTF_8), true)
                .<NextHop>thenApply(
                    body -> new NextHop.Answered(new DockerAnswer(200, new String(body, UTF_8)))))
        .orElseGet(() -> completedFuture(hop));
  }

  private CompletableFuture<NextHop> runFrom(int index, Client client) {
    if (index == steps.size() || client.isDisconnected()) {
      return rewritten == null ? NextHop.unchanged() : completedFuture(rewritten);
    }
    return completedFuture(steps.get(index))
        .thenCompose(step -> call(step, client))
        .thenComposeAsync(
            hop -> {
              if (hop instanceof NextHop.Rewritten changed) {
                rewritten = changed;
              } else if (!(hop instanceof NextHop.Unchanged)) {
                return completedFuture(hop);
              }
              return runFrom(index + 1, client);
            },
            client);
  }

  private CompletableFuture<NextHop> call(Step step, Client client) {
    Handler handler = step.handler();
    ApiRequest request =
        (rewritten == null ? original : original.with(rewritten.target(), rewritten.body()))
            .withName(step.name());
    if (!handler.applies(request)) {
      return NextHop.unchanged();
    }
    return handler.needsBody() && rewritten == null
        ? client
            .wholeBody()
            .thenCompose(body -> handler.handle(request.with(request.target(), body)))
        : handler.handle(request);
  }

  /** Returns the first non-empty result of {@link Handler#replaceAnswer}. Never fails. */
  public Optional<CompletableFuture<NextHop>> replaceAnswer(HttpResponse answer) {
    for (Step step : steps) {
      Optional<CompletableFuture<NextHop>> replaced =
          step.handler().replaceAnswer(original.withName(step.name()), answer);
      if (replaced.isPresent()) {
        return replaced.map(hop -> hop.exceptionally(NextHop::failed));
      }
    }
    return Optional.empty();
  }
}
