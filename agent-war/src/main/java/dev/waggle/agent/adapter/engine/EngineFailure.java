package dev.waggle.agent.adapter.engine;

import dev.waggle.model.meta.FrozenText;
import dev.waggle.node.DiskSpace;
import java.net.BindException;
import java.net.SocketException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An engine could not do what it was asked. The message is the engine's, for the operator. */
public abstract sealed class EngineFailure extends RuntimeException {
  private EngineFailure(String text, @Nullable Throwable cause) {
    super(text, cause);
  }

  /** The engine is unreachable or busy. A retry may succeed. */
  public static final class Temporary extends EngineFailure {
    private Temporary(String text, @Nullable Throwable cause) {
      super(text, cause);
    }
  }

  /** The engine answered, but the outcome is unknown. Retried; the engine counts as healthy. */
  public static final class Unclear extends EngineFailure {
    private Unclear(String text, @Nullable Throwable cause) {
      super(text, cause);
    }
  }

  /** The engine refused; asking again would not help. */
  public static final class Fatal extends EngineFailure {
    private Fatal(String text, @Nullable Throwable cause) {
      super(text, cause);
    }
  }

  /** The container to start does not exist. Another one may be created. */
  public static final class Missing extends EngineFailure {
    private Missing(String text) {
      super(text, null);
    }
  }

  public static EngineFailure missing(String text) {
    return new Missing(text);
  }

  public static EngineFailure temporary(String text, Throwable cause) {
    return new Temporary(text, cause);
  }

  public static EngineFailure temporary(String text) {
    return new Temporary(text, null);
  }

  /** A temporary failure. Restores the thread's interrupt flag. */
  public static EngineFailure interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return temporary("interrupted", cause);
  }

  public static EngineFailure unclear(String text, Throwable cause) {
    return new Unclear(text, cause);
  }

  public static EngineFailure unclear(String text) {
    return new Unclear(text, null);
  }

  /** Makes the task wait. The text is fixed, because each new one costs a log entry. */
  public static EngineFailure noRoom() {
    return unclear(
        FrozenText.DISK_WAIT.text("the engine has no space left: free some on this node"));
  }

  /** A refusal for lack of space is no fault of the task. */
  public EngineFailure orNoRoom() {
    return DiskSpace.isFull(text()) ? noRoom() : this;
  }

  public static EngineFailure fatal(String text, Throwable cause) {
    return new Fatal(text, cause);
  }

  public static EngineFailure fatal(String text) {
    return new Fatal(text, null);
  }

  /** Whether the call should be retried. */
  public boolean isTemporary() {
    return this instanceof Temporary || this instanceof Unclear;
  }

  /** Whether nothing listens at the engine's address. False if permission was denied. */
  public boolean isRefusedConnection() {
    return Stream.<Throwable>iterate(this, Objects::nonNull, Throwable::getCause)
        .anyMatch(cause -> cause instanceof SocketException && !(cause instanceof BindException));
  }

  public String text() {
    String message = getMessage();
    return message == null ? "the engine failed" : message;
  }
}
