package dev.waggle.cli;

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

  private static final Pattern DOCUMENTED = Pattern.compile("`(--[^`]+)`");
  private static final Pattern SETTING = Pattern.compile("\"waggle\\.([a-z.]+)\"");

  @Test
  void the_handbook_has_the_options_of_the_script() throws IOException {
    String handbook = Files.readString(Path.of("../../docs/operation/operating.md"));
    String firstColumn =
        handbook
            .lines()
            .filter(line -> line.startsWith("| `--"))
            .map(line -> line.split("(?<!\\\\)\\|")[1].replace("\\|", "|"))
            .collect(Collectors.joining("\n"));

    assertThat(found(DOCUMENTED, firstColumn)).isEqualTo(table());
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
            table().stream()
                .map(option -> option.substring(2).split("[= ]")[0].replace('-', '.'))
                .filter(name -> !name.equals("heap")) // the JVM's own
                .toList());
  }

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  @Test
  void the_help_has_the_options_of_the_script() throws IOException {
    assertThat(Waggle.model("node").options())
        .map(one -> one.longestName() + (one.arity().max() == 0 ? "" : " " + one.paramLabel()))
        .isEqualTo(table().stream().map(row -> row.replace('=', ' ')).toList());
  }

  private static List<String> table() throws IOException {
    String script = Files.readString(Path.of("../../bin/waggle"));
    String rows = found(Pattern.compile("node_options=\"([^\"]+)"), script).getFirst();
    return Stream.of(rows.split("\\s+"))
        .map(row -> "--" + row.replace(",=", "=").replace(',', ' ').strip())
        .toList();
  }
}
