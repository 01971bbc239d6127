package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.GoBoolean;
import dev.waggle.model.validation.GoText;

/** The two ways in which Docker reads a boolean in a query string. */
public final class QueryFlag {
  private QueryFlag() {}

  /** True for everything but empty, {@code 0}, {@code no}, {@code false} and {@code none}. */
  public static boolean lenient(String value) {
    return GoBoolean.lenient(value);
  }

  /**
   * Go's {@code strconv.ParseBool}; empty is false.
   *
   * @throws RejectedException 400 naming the parameter, followed by Go's error text
   */
  public static boolean strict(String parameter, String value) {
    return parse(
        value,
        "invalid value for "
            + parameter
            + ": "
            + value
            + ": strconv.ParseBool: parsing "
            + GoText.quoted(value)
            + ": invalid syntax");
  }

  /** Like {@link #strict}, without Go's error text in the message. */
  public static boolean strictShort(String parameter, String value) {
    return parse(value, "invalid value for " + parameter + ": " + value);
  }

  private static boolean parse(String value, String refusal) {
    return !value.isEmpty()
        && GoBoolean.strict(value).orElseThrow(() -> RejectedException.badParameter(refusal));
  }
}
