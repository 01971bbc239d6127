package dev.waggle.manager.adapter.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The console's files as the WAR has them. No bundler checks them, so this does. */
class PageSourcesTest {
  /** Unminified and with comments. A browser loads all of it before the first row. */
  private static final int LIMIT = 416 * 1024;

  /** The console's sources, and the lit-html files that the build unpacks. */
  private static final List<Path> ROOTS =
      List.of(Path.of("src/main/webapp/ui"), Path.of("target/webapp/ui"));

  /** An import, an attribute or a CSS url() that names a file. JSDoc's import() loads nothing. */
  private static final Pattern REFERENCE =
      Pattern.compile("(?:\\bfrom ?|\\bimport |href=|src=|url\\()\"([\\w./-]+\\.(?:js|css|svg))\"");

  @Test
  void all_of_the_console_stays_small() throws IOException {
    long bytes = 0;
    for (Path file : files().values()) {
      bytes += Files.size(file);
    }

    assertThat(bytes).isLessThan(LIMIT);
  }

  @Test
  void the_page_loads_exactly_the_files_that_are_shipped() throws IOException {
    Map<String, Path> files = files();
    Set<String> loaded = new TreeSet<>();
    Deque<String> waiting = new ArrayDeque<>(List.of("index.html"));
    while (!waiting.isEmpty()) {
      String name = waiting.remove();
      Path file = files.get(name);
      if (loaded.add(name) && file != null) {
        REFERENCE
            .matcher(Files.readString(file))
            .results()
            .forEach(found -> waiting.add(resolved(name, found.group(1))));
      }
    }

    assertThat(files.keySet())
        .filteredOn(name -> !name.contains("LICENSE") && !name.equals("types.js"))
        .containsExactlyInAnyOrderElementsOf(loaded);
  }

  /** An address in a script's template is relative to the page, not to the script. */
  private static String resolved(String from, String reference) {
    boolean inTemplate = from.endsWith(".js") && !reference.endsWith(".js");
    return inTemplate ? reference : URI.create(from).resolve(reference).toString();
  }

  private static Map<String, Path> files() throws IOException {
    Map<String, Path> files = new TreeMap<>();
    for (Path root : ROOTS) {
      try (Stream<Path> all = Files.walk(root)) {
        all.filter(Files::isRegularFile)
            .forEach(file -> files.put(root.relativize(file).toString(), file));
      }
    }
    return files;
  }
}
