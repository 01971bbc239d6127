package dev.waggle.manager.app.console;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.commands.session.SessionChange;
import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Feature;
import dev.waggle.node.HttpAnswer;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Submits a {@link SessionChange} to the leader, which may be this manager. Thread-safe. */
public final class LeaderStore implements Consumer<SessionChange> {
  /** Longer than an election. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMillis(100);

  private record Failure(String message) {}

  private final CurrentManager manager;
  private final PeerHttp peers;

  public LeaderStore(CurrentManager manager, PeerHttp peers) {
    this.manager = manager;
    this.peers = peers;
  }

  /**
   * Returns when the change is committed.
   *
   * @throws RejectedException with the leader's refusal, or one of {@link LeaderErrors}
   */
  @Override
  public void accept(SessionChange change) {
    long start = System.nanoTime();
    while (true) {
      try {
        store(change);
        return;
      } catch (RejectedException e) {
        boolean timedOut =
            System.nanoTime() - start > TIMEOUT.toNanos() || Thread.currentThread().isInterrupted();
        if (timedOut || !LeaderErrors.contains(e.rejection())) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private void store(SessionChange change) {
    if (manager.thisNodeLeads()) {
      manager.submit(SessionCommands.of(change));
      manager.read(); // tells the other managers of the commit now, not with the next heartbeat
      return;
    }
    ManagerAddress leader =
        manager.remoteLeader().orElseThrow(() -> new RejectedException(LeaderErrors.NO_LEADER));
    byte[] body = EngineJson.api().toJsonBytes(new SessionChange.RequestBody(change));
    HttpAnswer answer;
    try {
      answer =
          peers
              .send(
                  leader.addr(),
                  Paths.CONSOLE_CHANGES,
                  TIMEOUT,
                  HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofByteArray(body)))
              .orElseThrow(() -> new RejectedException(LeaderErrors.NO_LEADER));
    } catch (IOException e) {
      throw new RejectedException(LeaderErrors.DEADLINE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RejectedException(LeaderErrors.DEADLINE);
    }
    if (answer.status() != 204) {
      throw new RejectedException(refusal(answer.status(), answer.body()));
    }
  }

  /** Converts the leader's error response back into a rejection. */
  static Rejection refusal(int status, byte[] body) {
    if (status >= 500) {
      return LeaderErrors.DEADLINE;
    }
    if (status == 404) {
      return Rejection.failedPrecondition(
          Feature.CONSOLE_SESSIONS.subject()
              + " needs a version that supports it on every manager: upgrade the leader");
    }
    String message;
    try {
      message = EngineJson.api().fromJson(body, Failure.class).message();
    } catch (MalformedJsonException e) {
      message = "the leader answered with status " + status;
    }
    String prefix = Rejection.failedPrecondition("").message();
    if (message.startsWith(prefix)) {
      return Rejection.failedPrecondition(message.substring(prefix.length()));
    }
    return new Rejection.ByEngine(
        switch (status) {
          case 401 -> Rejection.EngineKind.UNAUTHORIZED;
          case 409 -> Rejection.EngineKind.CONFLICT;
          default -> Rejection.EngineKind.SYSTEM;
        },
        message);
  }
}
