package dev.waggle.json;

/** The input does not decode to the requested type. The message matches Docker's. */
public final class MalformedJsonException extends RuntimeException {
  public MalformedJsonException(String message) {
    super(message);
  }
}
