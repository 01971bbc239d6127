package dev.waggle.manager.adapter.gate.handler;

/** The writer of an answer that streams. Used on the client's event loop only. */
@FunctionalInterface
public interface Responder {
  void start();

  /** Called when the answer is complete or the client has disconnected, possibly twice. */
  default void stop() {}
}
