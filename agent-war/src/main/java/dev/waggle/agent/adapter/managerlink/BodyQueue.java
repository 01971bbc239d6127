package dev.waggle.agent.adapter.managerlink;

import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A streamed response body, which one thread reads with a timeout. */
final class BodyQueue implements HttpResponse.BodySubscriber<Void> {
  /** How many chunks are buffered before backpressure applies. */
  private static final int PREFETCH = 4;

  private final Supplier<Duration> readTimeout;
  private final BlockingQueue<Item> items = new LinkedBlockingQueue<>();
  private final CompletableFuture<Integer> statusCode = new CompletableFuture<>();
  private final CompletableFuture<Void> completion = new CompletableFuture<>();
  private final Deque<ByteBuffer> buffered = new ArrayDeque<>();
  private volatile Flow.@Nullable Subscription subscription;
  private volatile boolean cancelled;
  private boolean ended;

  private record Item(Optional<List<ByteBuffer>> bytes, Optional<Throwable> failure) {}

  BodyQueue(Supplier<Duration> readTimeout) {
    this.readTimeout = readTimeout;
  }

  /** Streams the body if the status is the wanted one, and discards it otherwise. */
  HttpResponse.BodySubscriber<Void> bodyFor(int status, int expected) {
    statusCode.complete(status);
    return status == expected ? this : BodySubscribers.discarding();
  }

  /** Reports that the request failed before a response arrived. */
  void onFailure(Throwable thrown) {
    statusCode.completeExceptionally(thrown);
  }

  /**
   * The status of the answer, once it has come.
   *
   * @throws ManagerFailure.Unreachable if it does not come in time
   */
  int status() throws InterruptedException {
    Duration limit = readTimeout.get();
    try {
      return statusCode.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new ManagerFailure.Unreachable("no answer in " + limit.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new ManagerFailure.Unreachable("cannot be reached: " + e.getCause(), e);
    }
  }

  @Override
  public void onSubscribe(Flow.Subscription s) {
    subscription = s;
    if (cancelled) {
      s.cancel();
    } else {
      s.request(PREFETCH);
    }
  }

  @Override
  public void onNext(List<ByteBuffer> bytes) {
    items.add(new Item(Optional.of(bytes), Optional.empty()));
  }

  @Override
  public void onError(Throwable thrown) {
    items.add(new Item(Optional.empty(), Optional.of(thrown)));
    completion.completeExceptionally(thrown);
  }

  @Override
  public void onComplete() {
    items.add(new Item(Optional.empty(), Optional.empty()));
    completion.complete(null);
  }

  @Override
  public CompletionStage<Void> getBody() {
    return completion;
  }

  /**
   * The next byte, or -1 at the end.
   *
   * @throws ManagerFailure.Unreachable if none comes in time, or the connection broke
   */
  int read() {
    return hasBytes() ? buffered.getFirst().get() & 0xff : -1;
  }

  /** Copies buffered bytes up to the next newline, exclusive. Never blocks, so may return 0. */
  int readInLine(byte[] to, int offset, int length) {
    ByteBuffer first = buffered.peekFirst();
    if (first == null) {
      return 0;
    }
    int begin = first.position();
    int max = Math.min(length, first.remaining());
    first.get(to, offset, max);
    int count = 0;
    while (count < max && to[offset + count] != '\n') {
      count++;
    }
    first.position(begin + count);
    return count;
  }

  private boolean hasBytes() {
    while (!buffered.isEmpty() && !buffered.getFirst().hasRemaining()) {
      buffered.removeFirst();
    }
    while (buffered.isEmpty() && !ended) {
      append(next());
    }
    return !buffered.isEmpty();
  }

  private Item next() {
    Duration limit = readTimeout.get();
    try {
      Item item = items.poll(limit.toMillis(), TimeUnit.MILLISECONDS);
      if (item == null) {
        throw new ManagerFailure.Unreachable("no message for " + limit.toSeconds() + " s", null);
      }
      return item;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ManagerFailure.Unreachable("interrupted", e);
    }
  }

  private void append(Item item) {
    if (item.failure().isPresent()) {
      throw new ManagerFailure.Unreachable(
          "the stream broke: " + item.failure().get().getMessage(), item.failure().get());
    }
    ended = item.bytes().isEmpty();
    item.bytes().stream().flatMap(List::stream).filter(Buffer::hasRemaining).forEach(buffered::add);
    Flow.Subscription current = subscription;
    if (!ended && current != null) {
      current.request(1);
    }
  }

  void cancel() {
    cancelled = true;
    Flow.Subscription current = subscription;
    if (current != null) {
      current.cancel();
    }
  }
}
