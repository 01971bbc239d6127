package dev.waggle.model.api;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The two ways in which Docker reads a boolean from a query. */
public final class GoBoolean {
  private static final Set<String> OFF = Set.of("", "0", "no", "false", "none");

  private GoBoolean() {}

  /** True unless the text is empty, "0", "no", "false" or "none". */
  public static boolean lenient(String text) {
    return !OFF.contains(text.trim().toLowerCase(Locale.ROOT));
  }

  /** As Go's {@code strconv.ParseBool}; empty for a word that it refuses. */
  public static Optional<Boolean> strict(String text) {
    return switch (text) {
      case "1", "t", "T", "TRUE", "true", "True" -> Optional.of(true);
      case "0", "f", "F", "FALSE", "false", "False" -> Optional.of(false);
      default -> Optional.empty();
    };
  }
}
