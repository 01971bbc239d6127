package dev.waggle.manager.adapter.rest;

import static dev.waggle.manager.core.state.decision.RejectedException.badParameter;

import dev.waggle.model.validation.GoText;
import java.util.OptionalLong;

/** The query parameter {@code version} of every update. */
public final class VersionParameter {
  private VersionParameter() {}

  /**
   * The version's index as an unsigned 64-bit number.
   *
   * @param kind {@code service}, {@code node} or {@code swarm}
   */
  public static long parse(String kind, String value) {
    return number(value)
        .orElseThrow(() ->
            badParameter(
                "invalid "
                    + kind
                    + " version '"
                    + value
                    + "': strconv.ParseUint: parsing "
                    + GoText.quoted(value)
                    + ": "
                    + (isNumber(value) ? "value out of range" : "invalid syntax")));
  }

  /** Like {@link #parse}, with Docker's shorter error message for secrets and configs. */
  public static long parseShort(String kind, String value) {
    return number(value).orElseThrow(() -> badParameter("invalid " + kind + " version"));
  }

  private static OptionalLong number(String value) {
    try {
      if (value.startsWith("+") || value.startsWith("-")) {
        throw new NumberFormatException(value);
      }
      return OptionalLong.of(Long.parseUnsignedLong(value));
    } catch (NumberFormatException _) {
      return OptionalLong.empty();
    }
  }

  private static boolean isNumber(String value) {
    return !value.isEmpty() && value.chars().allMatch(c -> c >= '0' && c <= '9');
  }
}
