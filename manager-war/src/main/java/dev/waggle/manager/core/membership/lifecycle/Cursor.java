package dev.waggle.manager.core.membership.lifecycle;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** The execution state of a {@link Flow}: its remaining steps, and what it waits for. */
final class Cursor {
  private final Supplier<Flow> beginning;
  private final Deque<Flow.Op> remaining = new ArrayDeque<>();
  private OptionalLong client;
  private OptionalLong job = OptionalLong.empty();
  private Optional<Flow.Ask<?>> pendingQuery = Optional.empty();
  private long dueNanos;

  Cursor(Supplier<Flow> beginning, OptionalLong client) {
    this.beginning = beginning;
    this.client = client;
    rewind();
  }

  /** Restarts the flow from its beginning. */
  void rewind() {
    remaining.clear();
    remaining.add(new Flow.Then(beginning));
    job = OptionalLong.empty();
    pendingQuery = Optional.empty();
    dueNanos = 0;
  }

  /** Inserts the flow's steps before the remaining ones. */
  void insert(Flow flow) {
    for (int i = flow.ops().size() - 1; i >= 0; i--) {
      remaining.addFirst(flow.ops().get(i));
    }
  }

  Optional<Flow.Op> next() {
    return Optional.ofNullable(remaining.pollFirst());
  }

  /** Returns when the flow can continue; {@link Long#MAX_VALUE} while it waits for a job. */
  long dueNanos() {
    return job.isPresent() ? Long.MAX_VALUE : dueNanos;
  }

  void pauseUntil(long nanos) {
    dueNanos = nanos;
  }

  void await(long number, Optional<Flow.Ask<?>> ask) {
    job = OptionalLong.of(number);
    pendingQuery = ask;
  }

  OptionalLong job() {
    return job;
  }

  Optional<NodeQuery<?>> query() {
    return pendingQuery.map(Flow.Ask::query);
  }

  void onCompleted(Object answer) {
    pendingQuery.ifPresent(ask -> remaining.addFirst(new Flow.Then(() -> ask.onAnswer(answer))));
    job = OptionalLong.empty();
    pendingQuery = Optional.empty();
  }

  /** Skips to the flow's next failure handler, or to {@code otherwise} if it has none. */
  void onFailed(RuntimeException cause, Function<RuntimeException, Flow> otherwise) {
    job = OptionalLong.empty();
    pendingQuery = Optional.empty();
    while (!remaining.isEmpty() && !(remaining.getFirst() instanceof Flow.Branch)) {
      remaining.removeFirst();
    }
    Function<RuntimeException, Flow> handler =
        remaining.pollFirst() instanceof Flow.Branch branch ? branch.failed() : otherwise;
    remaining.addFirst(new Flow.Then(() -> handler.apply(cause)));
  }

  /** Returns the reply to the flow's client; empty if no client is waiting. */
  Optional<NodeEffect> reply(Optional<RuntimeException> failure) {
    OptionalLong waiting = client;
    client = OptionalLong.empty();
    return waiting.isPresent()
        ? Optional.of(new NodeEffect.Reply(waiting.getAsLong(), failure))
        : Optional.empty();
  }
}
