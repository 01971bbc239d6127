package dev.waggle.archfixture.pool.adapter;

import java.util.concurrent.CompletionStage;

/** Planted: work that waits behind all other users of the common pool. */
public final class UsesTheCommonPool {
  public CompletionStage<Void> after(CompletionStage<Void> first, Runnable work) {
    return first.thenRunAsync(work);
  }
}
