package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;

/** The serializer and deserializer of one type. Immutable and thread-safe. */
interface Codec {
  void write(Object value, JsonGenerator out) throws IOException;

  /** Reads the parser's current non-null value, and leaves the parser at its last token. */
  Object read(JsonParser in) throws IOException;

  /**
   * Returns the value of a missing or null field: Go's zero value.
   *
   * @throws MalformedJsonException if the type has none
   */
  Object absent();

  /** The Go name of this type, as Docker's error messages have it. */
  String goType();
}
