package dev.waggle.manager.core.agents.logs;

import dev.waggle.model.id.NodeId;
import java.util.Optional;

/** The idle connections that agents keep open so this manager can call them. Never blocks. */
public interface Calls {
  /** Takes the node's waiting connection; empty if there is none now, or too many are in use. */
  Optional<Call> call(NodeId node, Listener listener);

  /** Returns whether the node's connection was just taken, so its agent is opening the next. */
  boolean isRedialing(NodeId node);

  /** Returns whether the limit of open calls is reached, for that node or in total. */
  boolean isFull(NodeId node);

  /** A connection to an agent, used for one client's request. */
  interface Call {
    void send(byte[] bytes);

    /** Returns whether so much waits to be sent that the caller should pause. */
    default boolean isBacklogged() {
      return false;
    }

    /** Requests the next bytes. Nothing is read without a request. */
    void read();

    /** Closes the connection. The listener gets no further callbacks. */
    void close();
  }

  /** Receives a call's data on the thread that made the call, but never reentrantly. */
  interface Listener {
    void onData(byte[] bytes);

    void onClosed();
  }
}
