package dev.waggle.agent.adapter.engine.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/** Numbers in the small files of {@code /proc} and {@code /sys}. */
public final class KernelText {
  private KernelText() {}

  /** Empty text if the file cannot be read. */
  static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      // readAllBytes may begin with a single byte, and some of these files answer only one read.
      return new String(in.readNBytes(Integer.MAX_VALUE), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return "";
    }
  }

  /** The number in the first line that begins with {@code key}. */
  public static OptionalLong number(String text, String key) {
    int line = ("\n" + text).indexOf("\n" + key);
    if (line < 0) {
      return OptionalLong.empty();
    }
    int end = text.indexOf('\n', line);
    String value = text.substring(line + key.length(), end < 0 ? text.length() : end);
    try {
      long unit = value.endsWith("kB") ? 1024 : 1;
      return OptionalLong.of(unit * Long.parseLong(value.replace("kB", "").strip()));
    } catch (NumberFormatException _) {
      return OptionalLong.empty();
    }
  }
}
