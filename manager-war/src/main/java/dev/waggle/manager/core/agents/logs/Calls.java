package dev.waggle.manager.core.agents.logs;

import dev.waggle.model.id.NodeId;
import java.util.Optional;

/** Port to the connections that agents keep open for this manager. No call blocks. */
public interface Calls {
  /** Takes the node's waiting connection; empty if there is none now, or too many are in use. */
  Optional<Call> call(NodeId node, Hearer hearer);

  /** Whether somebody has just taken the node's connection, so that the next is on its way. */
  boolean isRedialing(NodeId node);

  /** Whether as many calls are under way as may be, to that node or in all. */
  boolean isFull(NodeId node);

  /** A connection to an agent that belongs to one client. */
  interface Call {
    void send(byte[] bytes);

    /** Asks for the next bytes. None are read unasked. */
    void read();

    /** Its hearer is told nothing more. */
    void hangUp();
  }

  /** Told on the thread that made the call, and never from within a method of the call. */
  interface Hearer {
    void heard(byte[] bytes);

    void ended();
  }
}
