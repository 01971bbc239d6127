package dev.waggle.model.values;

import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.spec.Payload;
import java.util.Optional;
import java.util.stream.Stream;

/** What a load reads a file for. All but {@link #PLAIN} make it a value of the stack. */
public enum FileRole implements ApiNamed {
  /** A Compose file, a config or the source of a bind. It belongs to the code. */
  PLAIN,
  /** An env file whose lines are variables of the Compose files, such as {@code .env}. */
  VARIABLES,
  /** A service's {@code env_file} or {@code label_file}. */
  LINES,
  /** The same, as Docker reads it. */
  RAW_LINES,
  SECRET;

  /** Returns the file's lines; empty unless all can be read. */
  public Optional<EnvText> parse(Payload file) {
    DecodedText decoded = DecodedText.of(file);
    if (decoded.invalidLine() != 0) {
      return Optional.empty();
    }
    // What Docker refuses, such as "export A=b", is read as Compose reads it.
    return Stream.of(this == RAW_LINES, false)
        .map(raw -> new EnvText(decoded.text(), raw))
        .filter(text -> text.firstError().isEmpty())
        .findFirst();
  }
}
