package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import java.io.ByteArrayOutputStream;

/** Collects CBOR, and tracks whether decoding it will return the value that was written. */
public final class CborOutput extends ByteArrayOutputStream {
  private boolean lossless = true;

  /** False if decoding would change or reject the value. */
  public boolean isLossless() {
    return lossless;
  }

  /** A codec must call this when it writes what it would not read back as an equal value. */
  static void markLossy(JsonGenerator out) {
    if (out.getOutputTarget() instanceof CborOutput output) {
      output.lossless = false;
    }
  }

  /** Replaces unpaired surrogates, which truncation can leave and CBOR cannot encode. */
  static String writable(String text, JsonGenerator out) {
    String repaired = out instanceof CBORGenerator ? Unicode.repaired(text) : text;
    if (!repaired.equals(text)) {
      markLossy(out);
    }
    return repaired;
  }
}
