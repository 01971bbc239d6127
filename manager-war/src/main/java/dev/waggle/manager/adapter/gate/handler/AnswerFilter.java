package dev.waggle.manager.adapter.gate.handler;

import java.util.concurrent.CompletableFuture;

/** A rewriter of one answer's body while it streams. It must not block. */
@FunctionalInterface
public interface AnswerFilter {
  /**
   * Rewrites the next bytes. Not called again until the result completes.
   *
   * @param last whether these bytes end the body
   */
  CompletableFuture<byte[]> apply(byte[] bytes, boolean last);
}
