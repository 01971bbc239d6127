package dev.waggle.manager.adapter.gate.handler;

/** The writer of an answer that streams. Used on the client's event loop only. */
@FunctionalInterface
public interface Responder {
  void start();

  /** The answer is complete or the client has left. May be called twice. */
  default void stop() {}
}
