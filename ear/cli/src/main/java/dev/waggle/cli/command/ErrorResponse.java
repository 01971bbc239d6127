package dev.waggle.cli.command;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.HttpAnswer;
import java.io.IOException;
import java.util.Optional;

/** A non-2xx response. The message is the server's, or the status if it sent none. */
public final class ErrorResponse extends IOException {
  private final int status;
  private final String message;
  private final boolean hasMessage;

  private record ErrorBody(String message) {}

  private ErrorResponse(int status, Optional<String> message) {
    this.message = message.orElse("status " + status);
    this.status = status;
    this.hasMessage = message.isPresent();
  }

  public static ErrorResponse of(HttpAnswer answer) {
    Optional<String> message;
    try {
      message = Optional.of(EngineJson.api().fromJson(answer.body(), ErrorBody.class).message());
    } catch (MalformedJsonException _) {
      message = Optional.empty();
    }
    return new ErrorResponse(answer.status(), message.filter(text -> !text.isBlank()));
  }

  @Override
  public String getMessage() {
    return message;
  }

  /**
   * The message without the gRPC prefix, which Docker's API has, and which tells a user nothing.
   */
  public String plain() {
    return message.replaceFirst("^rpc error: code = \\w+ desc = ", "");
  }

  public int status() {
    return status;
  }

  public boolean hasMessage() {
    return hasMessage;
  }

  /** Compares the message, because a missing object also has status 404. */
  public boolean isUnknownRoute() {
    return message.equals("page not found");
  }

  /** Whether a retry may succeed. As in Docker, only its text marks a 500 as temporary. */
  public boolean isTemporary() {
    return isUnavailable() || lacksLeader();
  }

  public boolean lacksLeader() {
    return message.matches("(?s).*(does not have a leader|lost leader status|deadline exceeded).*");
  }

  /** Returns whether the status is 503, as without a leader. A write may still be applied. */
  public boolean isUnavailable() {
    return status == 503;
  }
}
