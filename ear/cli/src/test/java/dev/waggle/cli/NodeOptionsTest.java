package dev.waggle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of options in {@code bin/waggle}, the operator's handbook, and the code that reads. */
class NodeOptionsTest {
  /** A line of the table: an option, with the form of its value. */
  private static final Pattern LINE = Pattern.compile("(?m)^  (--[a-z-]+(?:[= ]\\S+)?) ");

  private static final Pattern DOCUMENTED = Pattern.compile("`(--[^`]+)`");
  private static final Pattern SETTING = Pattern.compile("\"waggle\\.([a-z.]+)\"");

  @Test
  void the_handbook_has_the_options_that_help_shows() throws IOException {
    String handbook = Files.readString(Path.of("../../docs/operating.md"));
    String firstColumn =
        handbook
            .lines()
            .filter(line -> line.startsWith("| `--"))
            .map(line -> line.split("(?<!\\\\)\\|")[1].replace("\\|", "|"))
            .collect(Collectors.joining("\n"));

    assertThat(found(DOCUMENTED, firstColumn)).isEqualTo(found(LINE, table()));
  }

  @Test
  void each_option_is_read_by_its_name() throws IOException {
    Set<String> read = new TreeSet<>();
    for (String module : List.of("manager-war", "agent-war")) {
      try (Stream<Path> files = Files.walk(Path.of("../..", module, "src/main/java"))) {
        for (Path file : (Iterable<Path>) files.filter(Files::isRegularFile)::iterator) {
          read.addAll(found(SETTING, Files.readString(file)));
        }
      }
    }

    assertThat(read)
        .containsAll(
            found(LINE, table()).stream()
                .map(option -> option.substring(2).split("[= ]")[0].replace('-', '.'))
                .filter(name -> !name.equals("heap")) // the JVM's own
                .toList());
  }

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static String table() throws IOException {
    Process help = new ProcessBuilder("../../bin/waggle", "help").start();
    String text = new String(help.getInputStream().readAllBytes(), UTF_8);
    return text.substring(text.indexOf("Options of node"));
  }
}
