package dev.waggle.manager.adapter.gate;

import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Whom the gate asks about networks for one request. Every future completes on the request's event
 * loop within a time limit, with a status of 500 or above if nobody answered.
 */
interface NetworkSources {
  /** The id of this node's swarm; empty outside of one. */
  Optional<String> swarm();

  boolean isManager();

  /** As {@link LeaderChanges#isStartingWithin}. */
  boolean isStarting();

  boolean hasEngine();

  CompletableFuture<DockerAnswer> engine(HttpMethod method, String target);

  /** Asks the leader once, and does not wait for an election. */
  CompletableFuture<DockerAnswer> leader(HttpMethod method, String target);

  /** Reads what this manager has applied, which may be behind. */
  CompletableFuture<DockerAnswer> replica(String target);

  CompletableFuture<?> pause(Duration time);

  /**
   * Reads from the leader, or from this manager if none answers. A leader of the version before
   * overlay networks answers 403.
   */
  default CompletableFuture<DockerAnswer> read(String target) {
    return leader(HttpMethod.GET, target)
        .thenCompose(
            answer ->
                isManager() && (answer.status() >= 500 || answer.status() == 403)
                    ? replica(target)
                    : CompletableFuture.completedFuture(answer));
  }
}
