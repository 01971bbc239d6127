package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import java.io.ByteArrayOutputStream;

/**
 * Collects CBOR, and learns from the forms whether a reader will get the value that was written.
 */
public final class CborOutput extends ByteArrayOutputStream {
  private boolean lossless = true;

  /** If not, a reader changes something of the value, or refuses it. */
  public boolean isLossless() {
    return lossless;
  }

  /** A form must call this when it writes what it would not read back as an equal value. */
  static void lossy(JsonGenerator out) {
    if (out.getOutputTarget() instanceof CborOutput output) {
      output.lossless = false;
    }
  }

  /** The text to write. CBOR cannot hold half a surrogate pair, as of a text that was cut. */
  static String writable(String text, JsonGenerator out) {
    String whole = out instanceof CBORGenerator ? Unicode.repaired(text) : text;
    if (!whole.equals(text)) {
      lossy(out);
    }
    return whole;
  }
}
