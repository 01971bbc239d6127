package dev.waggle.manager.adapter.console;

import dev.waggle.model.meta.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A static file of the web console. */
final class PageFile {
  /** No segment starts with a dot, so no path escapes the directory. */
  private static final Pattern PATH = Pattern.compile("(?:/[\\w-][\\w.-]{0,99}){1,8}");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html;charset=utf-8",
          "js", "text/javascript;charset=utf-8",
          "css", "text/css;charset=utf-8",
          "txt", "text/plain;charset=utf-8",
          "json", "application/json",
          "svg", "image/svg+xml",
          "png", "image/png",
          "ico", "image/x-icon");

  private final String type;
  private final byte[] bytes;
  private final String tag;

  private PageFile(String type, byte[] bytes) {
    this.type = type;
    this.bytes = bytes;
    this.tag = '"' + Sha256.hex(bytes).substring(0, 32) + '"';
  }

  /**
   * Reads a file. Returns empty if it is missing or has an unknown extension.
   *
   * @param path below {@code /ui}
   * @param archive opens a path of the WAR
   */
  static Optional<PageFile> read(String path, Function<String, @Nullable InputStream> archive)
      throws IOException {
    String name = path.equals("/") ? "/index.html" : path;
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type == null || !PATH.matcher(name).matches()) {
      return Optional.empty();
    }
    try (InputStream in = archive.apply("/ui" + name)) {
      return in == null ? Optional.empty() : Optional.of(new PageFile(type, in.readAllBytes()));
    }
  }

  String type() {
    return type;
  }

  byte[] bytes() {
    return bytes;
  }

  /** The ETag. It hashes the content, so it is the same on all managers and after restarts. */
  String tag() {
    return tag;
  }

  /** Whether {@code If-None-Match} lists this file's ETag, which a proxy may have made weak. */
  boolean matchesEtag(@Nullable String tags) {
    return tags != null && tags.contains(tag);
  }
}
