package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.core.raft.Callback;
import java.util.concurrent.CompletableFuture;

/** Adapts a Raft {@link Callback} to a future. */
public final class FutureCallback<T> extends CompletableFuture<T> implements Callback<T> {
  @Override
  public void done(T result) {
    complete(result);
  }

  @Override
  public void failed(RuntimeException why) {
    completeExceptionally(why);
  }
}
