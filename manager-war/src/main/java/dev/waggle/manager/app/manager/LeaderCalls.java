package dev.waggle.manager.app.manager;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.node.HttpAnswer;
import dev.waggle.protocol.ManagerAddress;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/** Submits changes that may be repeated to the leader, which may be this manager. Thread-safe. */
public final class LeaderCalls {
  /** Longer than an election. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMillis(100);

  private record Failure(String message) {}

  private final CurrentManager manager;
  private final PeerHttp peers;
  private final String path;

  public LeaderCalls(CurrentManager manager, PeerHttp peers, String path) {
    this.manager = manager;
    this.peers = peers;
    this.path = path;
  }

  /**
   * Returns when the change is committed.
   *
   * @param here commits it if this manager leads
   * @param decode reads the answer of another leader
   * @throws RejectedException with the leader's refusal, or one of {@link LeaderErrors}
   */
  public <T> T submit(Object request, Supplier<T> here, Function<byte[], T> decode) {
    long start = System.nanoTime();
    while (true) {
      try {
        return manager.thisNodeLeads() ? here.get() : decode.apply(post(request));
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

  private byte[] post(Object request) {
    ManagerAddress leader =
        manager.remoteLeader().orElseThrow(() -> new RejectedException(LeaderErrors.NO_LEADER));
    byte[] body = EngineJson.api().toJsonBytes(request);
    HttpAnswer answer;
    try {
      answer =
          peers
              .send(
                  leader.addr(),
                  path,
                  TIMEOUT,
                  HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofByteArray(body)))
              .orElseThrow(() -> new RejectedException(LeaderErrors.NO_LEADER));
    } catch (IOException _) {
      throw new RejectedException(LeaderErrors.DEADLINE);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new RejectedException(LeaderErrors.DEADLINE);
    }
    if (!answer.isSuccess()) {
      throw new RejectedException(refusal(answer.status(), answer.body()));
    }
    return answer.body();
  }

  /** Converts the leader's error response back into a rejection. */
  public static Rejection refusal(int status, byte[] body) {
    if (status >= 500) {
      return LeaderErrors.DEADLINE;
    }
    String message;
    try {
      message = EngineJson.api().fromJson(body, Failure.class).message();
    } catch (MalformedJsonException _) {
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
