package dev.waggle.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manual page and the completion, as they follow from the real {@code waggle help}. */
class HelpTest {
  private static final Path SCRIPT = Shell.ROOT.resolve("bin/waggle");
  private static final String TEXT = Shell.HERE.run("'%s' help", SCRIPT);
  private static final Help HELP = Help.parse(TEXT);

  @TempDir Path directory;

  @Test
  void help_has_the_commands_that_the_script_takes() throws IOException {
    String script = Files.readString(SCRIPT);
    List<String> taken =
        Pattern.compile("(?m)^  ([a-z][a-z| -]*)\\)")
            .matcher(script.substring(script.lastIndexOf("case ${1:-help} in")))
            .results()
            .flatMap(found -> Pattern.compile(" \\| ").splitAsStream(found.group(1)))
            .filter(word -> !word.startsWith("-"))
            .toList();

    assertThat(HELP.commands()).extracting(row -> row.words().get(0)).hasSameElementsAs(taken);
    assertThat(HELP.commands()).allSatisfy(row -> assertThat(row.text()).matches("[a-z].*"));
  }

  @Test
  void the_manual_page_has_every_word_of_help() {
    String page = ManualPage.of(HELP, "1", LocalDate.EPOCH);
    String plain =
        page.replaceAll("(?m)^\\.(SH.*|TP|PP|B) ?", "")
            .replace("\\-", "-")
            .replace("\\(ti", "~")
            .replace("\\(aq", "'")
            .replace("\\(dq", "\"");

    assertThat(plain.split("\\s+")).containsSubsequence(TEXT.split("\\s+"));
    assertThat(page).contains(".SH OPTIONS", ".SH ENVIRONMENT", ".SH EXIT STATUS");
  }

  @ParameterizedTest
  @CsvSource({
    "cl, client clean",
    "client r, revoke",
    "client add anna --o, --out",
    "client ls --, --data-dir",
    "clean --, --data-dir --engine --force",
    "node --ra, --raft-port",
    "node --moved --ra, --raft-port",
    "node --runtime '', docker process",
    "node --runtime = p, process",
    "node --data-dir some, something",
    "node --console-key some, somefile something",
    "console --role o, operator",
    "console end all --k, --keep-made",
    "settings cl, cleanup= cleanup-after=",
    "settings ip, ipv6=",
    "settings grace = 9s rebalance =, on off",
    "explain --, --data-dir --rebalance",
    "stack '', config plan deploy rollback history export",
    "stack deploy -c some, somefile something",
    "stack plan --e, --env-file --exit-code",
    "stack deploy --resolve-image n, never",
    "top web --, --data-dir --json --limit --node --sort --stack --watch",
    "volume '', ls",
    "volume ls --, --data-dir --format",
    "stack plan --rules '', 1 2",
    "top --sort m, memory",
    "up --nodes '', ''",
  })
  void bash_completes(String typed, String offered) throws IOException {
    Files.writeString(directory.resolve("completion"), Completion.of(HELP));
    Files.createDirectory(directory.resolve("something"));
    Files.createFile(directory.resolve("somefile"));

    String output =
        Shell.HERE.run(
            """
            set +e; cd '%s'; . ./completion
            COMP_WORDS=(waggle %s); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            _waggle; echo "${COMPREPLY[@]}"
            """,
            directory, typed);

    assertThat(output.split(" ")).containsExactlyInAnyOrder(offered.split(" "));
  }
}
