package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.util.concurrent.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The backends that a handler can query during one request. A query blocks within a time limit, so
 * it belongs in {@link #fork}. Its status is 500 or above if nobody answered.
 */
public interface Upstreams {
  /** The id of this node's swarm; empty outside of one. */
  Optional<String> swarm();

  boolean isManager();

  /** Whether this node is a manager that forwards to another. */
  boolean isFollower();

  /** Whether this manager started recently and has not caught up with the leader yet. */
  boolean isStarting();

  boolean hasEngine();

  /** The node's data directory. */
  Optional<Path> data();

  DockerAnswer engine(HttpMethod method, String target);

  /** Sends a request with a body to the engine. The timeout allows for several minutes. */
  DockerAnswer engine(HttpMethod method, String target, String type, byte[] body);

  /** Sends a request with a JSON or empty body to the engine, with the long timeout. */
  default DockerAnswer engine(HttpMethod method, String target, byte[] json) {
    return engine(method, target, "application/json", json);
  }

  /** A connection to the engine, for an answer that streams. It has no time limit. */
  Future<BackendHandler> dialEngine();

  /** Queries this node's agent at a path of {@code AgentSocket}; 502 if it does not answer. */
  DockerAnswer agent(String path, Object body);

  /** Asks the leader once, and does not wait for an election. */
  DockerAnswer leader(HttpMethod method, String target);

  /** Reads from this manager's own state, which may be stale. */
  DockerAnswer replica(String target);

  void pause(Duration time);

  /** Runs the work on a thread of its own. The result completes on the request's event loop. */
  <T> CompletableFuture<T> fork(Supplier<T> work);

  /**
   * Reads from the leader, or from this manager if none answers. It also falls back on 403, the
   * answer of a leader that is too old for overlay networks.
   */
  default DockerAnswer read(String target) {
    DockerAnswer answer = leader(HttpMethod.GET, target);
    return isManager() && (answer.status() >= 500 || answer.status() == 403)
        ? replica(target)
        : answer;
  }
}
