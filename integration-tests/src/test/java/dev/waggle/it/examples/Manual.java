package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The commands and files of a page in {@code docs}. */
public record Manual(String name) {
  /** Returns the first code block after the heading that begins with these words. */
  public String block(String heading, String first) throws IOException {
    String page = Files.readString(Path.of("../docs", name));
    assertThat(page).contains(heading);
    int start = page.indexOf("\n\n    " + first, page.indexOf(heading)) + 2;
    assertThat(start).as(first).isGreaterThan(1);
    return page.substring(start, page.indexOf("\n\n", start))
        .stripIndent()
        .replace("$X", ExampleSwarm.EXAMPLES.toString());
  }

  /** Returns what is typed at a prompt between this heading and the next, without the output. */
  public List<String> commands(String heading) throws IOException {
    List<String> commands =
        Files.readAllLines(Path.of("../docs", name)).stream()
            .dropWhile(line -> !line.equals(heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("#"))
            .filter(line -> line.startsWith("    $ "))
            .map(line -> line.substring(6).replace("$X", ExampleSwarm.EXAMPLES.toString()))
            .toList();
    assertThat(commands).as(heading).isNotEmpty();
    return commands;
  }
}
