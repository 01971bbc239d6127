package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.compact.TableBase;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/**
 * The agents' assignment streams, which the gate writes itself: through the server each stream
 * would take a second connection, and a copy of each table. Thread-safe.
 */
public final class AssignmentStreams implements Handler, AutoCloseable {
  private static final int ENCODERS = 4;

  private final Assignments source;
  private final ExecutorService encoders = Threads.pool("waggle-assignments", ENCODERS);

  /** One cached event is enough: the leader offers a message to all streams before the next. */
  private WeakReference<AssignmentEvent> lastEvent = new WeakReference<>(null);

  public AssignmentStreams(Assignments source) {
    this.source = source;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Optional<NodeId> node = HeartbeatHandler.callingNode(request);
    if (node.isEmpty()) {
      return NextHop.unchanged();
    }

    SessionId session = new SessionId(request.name());
    return NextHop.takenOver(client ->
        new AssignmentStream(
            client,
            this::event,
            stream -> source.stream(node.get(), session, stream, stream::onSessionChecked)));
  }

  private synchronized AssignmentEvent event(ManagerMessage message, TableBase base) {
    AssignmentEvent event = lastEvent.get();
    if (event == null || !event.wraps(message)) {
      event = new AssignmentEvent(message, base, encoders);
      lastEvent = new WeakReference<>(event);
    }
    return event;
  }

  @Override
  public void close() {
    encoders.shutdownNow();
  }
}
