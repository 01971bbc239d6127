package dev.waggle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ComposeAdviceTest {
  private static final Map<String, String> ROWS = ComposeAdvice.load().rows();

  @TempDir Path home;

  /** As {@code docker compose --help} lists them. */
  static Stream<String> verbs() {
    return Stream.of(
        """
        attach bridge build commit config cp create down events exec export images kill logs ls pause
        port ps publish pull push restart rm run scale start stats stop top unpause up version volumes
        wait watch\
        """
            .split("\\s"));
  }

  @ParameterizedTest
  @MethodSource("verbs")
  void each_verb_of_compose_is_a_command_or_gets_advice(String verb) {
    for (String line : List.of("compose " + verb, "stack " + verb, verb)) {
      if (!Waggle.commands().containsKey(line)) {
        Typed.run(home, line + " web")
            .failed(2, ROWS.getOrDefault(verb, "use \"waggle stack " + verb + "\""));
      }
    }
  }

  @Test
  void each_option_of_the_table_gets_its_advice_from_the_command() {
    ROWS.forEach((typed, advice) -> {
      String line = typed.replaceFirst("^(up|build) ", "deploy ").replaceFirst("^-", "ls -");
      // A deploy has --detach and --check, too.
      if (typed.contains("-") && !line.matches("deploy (-d|--detach|--check)")) {
        Typed.run(home, "stack " + line + " web").failed(2, advice);
      }
    });
  }

  @Test
  void advice_names_commands_that_exist_and_deletes_nothing() {
    Pattern command = Pattern.compile("\"waggle ([^\"]+)\"");
    for (String advice : ROWS.values()) {
      assertThat(advice).doesNotContainPattern("use \"[^\"]*\\b(rm|down|prune|reset) ");
      command
          .matcher(advice)
          .results()
          .map(found -> found.group(1))
          .forEach(line ->
              assertThat(Typed.run(home, Map.of(), line, _ -> _ -> 42))
                  .as(line)
                  .isEqualTo(new Typed(42, "", "")));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "up -d, to try Waggle. For Compose",
    "up -d, -d: leave it out",
    "up --build web, --only web",
    "compose -f prod.yaml up, Options follow the verb. -f: use",
    "build --no-cache --build-arg=A=hunter2, no_cache: true",
    "stack -p hunter2 logs -f, COMPOSE_PROJECT_NAME\" (see",
    "compose down web, stack stop SERVICE",
    "stack down web, stack stop SERVICE",
    "compose, one of: stack config"
  })
  void a_whole_line_is_answered_without_its_values(String line, String said) {
    Typed typed = Typed.run(home, line);
    typed.failed(2, said);
    assertThat(typed.err()).doesNotContain("hunter2");
  }

  @Test
  void up_in_a_project_says_what_it_is() throws IOException {
    Files.createFile(home.resolve("compose.yaml"));
    assertThat(Typed.run(home, "up").err()).contains("waggle stack deploy", "needs the server");
  }

  @Test
  void the_manual_has_the_table() throws IOException {
    assertThat(Path.of("../../docs/reference/compose-commands.md"))
        .content()
        .contains(Files.readString(Path.of("src/main/resources/dev/waggle/cli/compose-advice.md")));
  }
}
