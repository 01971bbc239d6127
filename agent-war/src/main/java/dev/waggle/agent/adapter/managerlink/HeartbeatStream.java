package dev.waggle.agent.adapter.managerlink;

import dev.waggle.agent.adapter.managerlink.ManagerClient.Session;
import dev.waggle.node.HeartbeatCodec;
import dev.waggle.node.Threads;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The connection on which one session's heartbeats go to the leader, without answers. If it falls
 * silent, the leader ends the session. One thread sends at a time; any may close.
 */
final class HeartbeatStream {
  private static final Logger LOG = System.getLogger(HeartbeatStream.class.getName());

  /** How long a heartbeat waits for the handshake, which then continues in the background. */
  private static final Duration FIRST_WAIT = Duration.ofMillis(200);

  /** Heartbeats sent as plain requests after a failure, as each dial costs a TLS handshake. */
  private static final int HEARTBEATS_BEFORE_REDIAL = 30;

  private final Session session;
  private final IdleConnections.Handshake handshake;
  private @Nullable Connection connection; // guarded by this
  private boolean closed; // guarded by this
  private int heartbeatsUntilRedial;

  /**
   * @param plain the TCP socket. Closing the TLS socket would wait for a stuck write.
   */
  private record Connection(
      Socket plain, CompletableFuture<OutputStream> out, HeartbeatCodec codec) {}

  HeartbeatStream(Session session, IdleConnections.Handshake handshake) {
    this.session = session;
    this.handshake = handshake;
  }

  boolean isOf(Session other) {
    return session.equals(other);
  }

  /** Returns false if the caller must send the heartbeat as an HTTP request instead. */
  boolean send(Heartbeat heartbeat, Duration leeway) throws InterruptedException {
    if (heartbeatsUntilRedial > 0) {
      heartbeatsUntilRedial--;
      return false;
    }
    long waitMillis;
    Connection current;
    synchronized (this) {
      if (closed) {
        return false;
      }
      waitMillis = connection == null ? FIRST_WAIT.plus(leeway.dividedBy(4)).toMillis() : 0;
      current = connection == null ? dial() : connection;
      connection = current;
    }
    try {
      current.out().get(waitMillis, TimeUnit.MILLISECONDS).write(current.codec().write(heartbeat));
      return true;
    } catch (TimeoutException _) {
      return false;
    } catch (IOException | ExecutionException e) {
      LOG.log(Level.DEBUG, "no heartbeat stream; sending requests: {0}", e.toString());
      disconnect();
      heartbeatsUntilRedial = HEARTBEATS_BEFORE_REDIAL;
      return false;
    }
  }

  private Connection dial() {
    Connection next = new Connection(new Socket(), new CompletableFuture<>(), new HeartbeatCodec());
    Threads.daemon(
            "waggle-agent-heartbeats",
            () -> {
              try {
                IdleConnections.connect(next.plain(), session.route().manager());
                Socket tls = handshake.wrap(next.plain());
                IdleConnections.upgrade(tls, HttpManagers.path(session, Paths.HEARTBEAT));
                next.out().complete(tls.getOutputStream());
              } catch (IOException | RuntimeException e) {
                next.out().completeExceptionally(e);
              }
            })
        .start();
    return next;
  }

  /** Also ends a dial or a write that is stuck. */
  synchronized void close() {
    closed = true;
    disconnect();
  }

  private synchronized void disconnect() {
    try {
      if (connection != null) {
        connection.plain().close();
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "closing the heartbeat stream: {0}", e.toString());
    }
    connection = null;
  }
}
