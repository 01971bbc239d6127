package dev.waggle.it.compat.script;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Loads the {@code .script} files of a directory. */
final class Scripts {
  /** The seed with which Docker's answers were recorded. */
  static final long RECORDED_SEED = 20161;

  private static final String SUFFIX = ".script";

  private Scripts() {}

  /** Reads the scripts that the comma-separated {@code only} names, or all if it is empty. */
  static List<Script> read(Path directory, String only, long seed) {
    List<String> wanted = List.of(only.split(","));
    List<Script> scripts = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        String name = file.getFileName().toString();
        if (name.endsWith(SUFFIX)) {
          name = name.substring(0, name.length() - SUFFIX.length());
          if (only.isEmpty() || wanted.contains(name)) {
            scripts.add(Script.parse(name, Files.readString(file), seed));
          }
        }
      }
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
    return scripts;
  }
}
