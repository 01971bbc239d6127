package dev.waggle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;

class WaggleTest {
  @TempDir Path home;

  static Stream<String> recorded() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/odd-lines.txt")).stream()
        .filter(line -> !line.startsWith("#"));
  }

  @ParameterizedTest
  @MethodSource("recorded")
  void an_unusual_line_keeps_its_exit_code(String row) throws IOException {
    for (String file : List.of("compose.yaml", "@file", "--strict")) {
      Files.writeString(home.resolve(file), "services: {web: {image: web}}");
    }
    Typed typed = Typed.run(home, row.substring(2));
    assertThat(typed.status()).as(row + ": " + typed.err()).isEqualTo(row.charAt(0) - '0');
  }

  static List<String> commands() {
    return Waggle.commandsIn("");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void each_command_has_its_texts_and_examples_that_parse(String name) {
    CommandSpec model =
        Waggle.model(name).resourceBundle(ResourceBundle.getBundle("dev.waggle.cli.help"));
    assertThat(model.args()).allMatch(one -> one.hidden() || one.description().length > 0);
    assertThat(String.join("\n", model.usageMessage().footer()).lines())
        .isNotEmpty()
        .allSatisfy(example -> {
          assertThat(example).startsWith("waggle " + name);
          assertThat(Typed.run(home, Map.of(), example.substring("waggle ".length()), _ -> _ -> 42))
              .isEqualTo(new Typed(42, "", ""));
        });
    assertThat(Typed.run(home, name + " --help"))
        .isEqualTo(Typed.run(home, "help " + name))
        .isEqualTo(new Typed(0, Help.of(name), ""));
  }

  @Test
  void the_reference_is_the_help() throws IOException {
    StringBuilder page =
        new StringBuilder(
            "# Commands\n\nThis page is [generated](../contributing.md#a-command). `waggle help COMMAND` prints a section of it.\n");
    for (String topic : Help.topics()) {
      page.append(
          "\n## %s\n\n```text\n%s```\n".formatted(("waggle " + topic).strip(), Help.of(topic)));
    }
    Path generated = Files.writeString(Path.of("target/commands.md"), page);
    assertThat(Path.of("../../docs/reference/commands.md"))
        .as("run: cp ear/cli/target/commands.md docs/reference")
        .hasSameTextualContentAs(generated);
  }

  @ParameterizedTest
  @CsvSource({
    "stakc deploy, Did you mean stack?",
    "deploy, waggle stack deploy",
    "stack delpoy, Did you mean stack deploy?",
    "help bakcup, Did you mean backup?",
    "console list, Did you mean console ls?",
    "stack deploy --prnue, Did you mean --prune? (see: waggle help stack deploy)",
    "frobnicate, unknown command: frobnicate (see: waggle help)",
    "client, one of: client add",
    "service ls, docker service ls",
    "node ls, docker node ls",
    "swarm init, docker swarm init",
    "up --nodes 0, from 1 to 9",
    "doctor --peer, needs HOST",
    "doctor --peer a:70000, is not a port",
    "import --apply, import needs --from",
    "import --from tcp://a:1, is not unix:///PATH",
    "import --from a web, only import --start takes names",
    "import --from a --save b --apply, takes only --from",
    "import --start --stopped, takes only --apply and names",
    "import --from a --apply=no, --apply takes no value",
    "console end, needs an ID",
    "console end anna, needs an ID",
    "console end all --keep-made, all keeps nothing",
    "console ls --keep-made, unknown option",
    "console --role root, needs viewer|operator|administrator",
    "console --for 1y, needs a duration",
    "console --as a/b, needs a name",
    "console anna, unexpected argument",
    "explain, --nodes or --rebalance",
    "explain web --rebalance, --nodes or --rebalance",
    "settings --rebalance=on, like rebalance=on",
    "backup dir --keep 0, --keep needs a number",
    "restore file --keep 2, unknown option",
    "restore file --check --rehearse, give either",
  })
  void wrong_usage_is_one_line_that_says_what_to_do(String line, String said) {
    Typed.run(home, line).failed(2, said);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup a hunter2",
        "backup a -hunter2",
        "backup a --passphrase=hunter2",
        "backup a --unlock-key=hunter2",
        "backup a --unlock-key hunter2",
        "backup a --keep hunter2",
        "restore a hunter2"
      })
  void a_stray_passphrase_is_not_echoed(String line) {
    Typed typed = Typed.run(home, line);
    typed.failed(2, "waggle help");
    assertThat(typed.err()).doesNotContain("hunter2");
  }

  @Test
  void no_file_is_read_as_arguments() throws IOException {
    Typed.run(home, "explain @" + Files.writeString(home.resolve("file"), "web"))
        .failed(2, "needs a name");
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "node --heap 1g", "prepare", "clean", "doctor"})
  void the_client_says_what_needs_the_server(String line) {
    Typed.run(home, line).failed(1, "needs the server");
  }

  @Test
  void an_option_in_the_place_of_a_command_is_named_without_its_value() {
    Typed.run(home, "stack --password=secret").failed(2, "stack --password (");
  }
}
