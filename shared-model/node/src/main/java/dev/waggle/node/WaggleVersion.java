package dev.waggle.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Waggle's own version, from the POM. It is for display: nodes compare formats, never this. */
public final class WaggleVersion {
  public static final String TEXT = read();

  private WaggleVersion() {}

  private static String read() {
    try (InputStream in =
        Objects.requireNonNull(WaggleVersion.class.getResourceAsStream("version"))) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
    } catch (IOException e) {
      throw new UncheckedIOException("reading Waggle's version", e);
    }
  }
}
