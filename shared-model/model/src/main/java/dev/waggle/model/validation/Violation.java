package dev.waggle.model.validation;

/**
 * Why a spec is refused, with Docker's message.
 *
 * @param kind decides the HTTP status and the message's {@code rpc error} prefix
 * @param text the message without that prefix
 */
public record Violation(Kind kind, String text) {
  /** Which layer of Docker would refuse the spec, and with which status. */
  public enum Kind {
    /** By the engine: 400, the plain text. */
    BAD_PARAMETER,
    /** By SwarmKit: 400, {@code InvalidArgument}. */
    INVALID_ARGUMENT,
    /** By SwarmKit: 403, {@code PermissionDenied}. */
    PERMISSION_DENIED,
    /** By SwarmKit: 501, {@code Unimplemented}. */
    UNIMPLEMENTED,
    /** By SwarmKit, as an error without a code: 500, {@code Unknown}. */
    UNKNOWN
  }

  static Violation bad(String text) {
    return new Violation(Kind.BAD_PARAMETER, text);
  }

  static Violation invalid(String text) {
    return new Violation(Kind.INVALID_ARGUMENT, text);
  }

  static Violation unknown(String text) {
    return new Violation(Kind.UNKNOWN, text);
  }
}
