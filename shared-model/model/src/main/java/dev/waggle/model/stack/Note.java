package dev.waggle.model.stack;

import dev.waggle.model.meta.ApiNamed;
import java.util.Optional;

/**
 * An error, warning or hint about a stack's files. It never quotes a value.
 *
 * @param file empty if the note is not about a file
 * @param line counted from 1; 0 if the note is not about a line
 * @param key the path, such as {@code services.web.build}; may be empty
 * @param advice true for a warning that {@code --strict} lets pass
 * @param doubt true if an image may be outdated: the deploy goes on, and its outcome is unknown
 */
public record Note(
    Level level,
    String file,
    int line,
    String key,
    String text,
    Optional<Boolean> advice,
    Optional<Boolean> doubt) {
  public Note(Level level, String file, int line, String key, String text) {
    this(level, file, line, key, text, Optional.empty(), Optional.empty());
  }

  /** An error refuses the deploy. */
  public enum Level implements ApiNamed {
    ERROR,
    WARNING,
    INFO
  }

  public static Note warning(String text) {
    return new Note(Level.WARNING, "", 0, "", text);
  }

  public static Note info(String text) {
    return new Note(Level.INFO, "", 0, "", text);
  }

  /**
   * Names the place of a service's key, or of a definition in a section such as {@code secrets}.
   */
  public static String placeOf(String owner, String key) {
    return owner + ":" + key;
  }

  /** Returns a note at the same position, with another level and text. */
  public Note withMessage(Level other, String message) {
    return new Note(other, file, line, key, message);
  }

  /** For a warning about a result that may well be right. */
  public Note asAdvice() {
    return new Note(level, file, line, key, text, Optional.of(true), doubt);
  }

  public Note asDoubt() {
    return new Note(level, file, line, key, text, advice, Optional.of(true));
  }

  public boolean isDoubt() {
    return doubt.orElse(false);
  }

  public boolean isError() {
    return level == Level.ERROR;
  }

  /** With {@code --strict} a warning is an error, unless it is advice. */
  public Note strict() {
    return level == Level.WARNING && !advice.orElse(false) ? withMessage(Level.ERROR, text) : this;
  }

  /** Formats the note as {@code compose.yaml:7: services.web.build: TEXT}. */
  public String format() {
    String place = file.isEmpty() ? "" : file + (line > 0 ? ":" + line : "") + ": ";
    return place + (key.isEmpty() ? "" : key + ": ") + text;
  }
}
