package dev.waggle.protocol;

import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.spec.Payload;
import java.time.Duration;
import java.util.Optional;

/**
 * The result of asking a secret's driver for one task. It is never stored.
 *
 * @param error why there is no value
 * @param temporary whether the task waits and asks again; else it fails
 */
public record SecretValue(Optional<Payload> value, String error, boolean temporary) {
  /** How long the leader waits for a plugin. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The timeout of the whole request, including the quorum check and the engine's calls. */
  public static final Duration TOTAL_TIMEOUT = TIMEOUT.plusSeconds(20);

  public static final SecretValue BUSY = retryLater("it is busy with other tasks");

  public static final SecretValue NO_LEADER = retryLater("no leader answers");

  private static final String REFUSED = "the plugin answered an error";

  /** An agent's request for a secret's value. */
  public record Wanted(TaskId task, SecretId secret) {}

  public static SecretValue of(Payload value) {
    return new SecretValue(Optional.of(value), "", false);
  }

  public static SecretValue failed(String error) {
    return new SecretValue(Optional.empty(), error, false);
  }

  public static SecretValue retryLater(String error) {
    return new SecretValue(Optional.empty(), error, true);
  }

  /** Returns a failure that quotes the plugin's error message. */
  public static SecretValue refused(String message) {
    return failed(REFUSED + ": " + message);
  }

  /** Removes the plugin's message from an error: it may quote a label, a token or the secret. */
  public static String withoutPluginMessage(String error) {
    int at = error.indexOf(REFUSED + ": ");
    return at < 0
        ? error
        : error.substring(0, at) + REFUSED + "; docker service ps --no-trunc shows it";
  }
}
