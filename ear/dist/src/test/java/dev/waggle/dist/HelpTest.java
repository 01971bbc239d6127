package dev.waggle.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Waggle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;

/** The manual page and the completion, as they follow from the commands. */
class HelpTest {

  @TempDir Path directory;

  @Test
  void the_manual_page_has_every_option_and_example() {
    String page = ManualPage.of("1", LocalDate.EPOCH).replace("\\-", "-");
    for (String name : Waggle.commandsIn("")) {
      CommandSpec command = Waggle.model(name);
      assertThat(page).contains(".SS waggle " + name).contains("Examples:\n  waggle " + name);
      command.options().stream()
          .filter(option -> !option.hidden())
          .forEach(option -> assertThat(page).contains(option.names()));
    }
  }

  private static final String BASH = Completion.bash();

  @ParameterizedTest
  @CsvSource({
    "cl, client clean",
    "client r, renew revoke",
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
    "explain --, --data-dir --env --nodes --rebalance",
    "stack '', config plan deploy rollback stop start restart down history export env logs exec run restore ls ps services rm",
    "stack env '', ls get set unset pull",
    "stack deploy -c some, somefile something",
    "stack deploy --on, --only",
    "stack plan --ex, --exit-code",
    "stack deploy --resolve-image n, never",
    "top web --, --data-dir --env --json --limit --node --sort --stack --watch",
    "site '', ls",
    "site ls --, --data-dir --format",
    "volume '', ls move rm recover reset reuse",
    "volume ls --, --data-dir --format --size",
    "top --sort m, memory",
    "help stack d, deploy down",
    "restore some, somefile something",
    "stack plan --format '', text json",
    "up --nodes '', ''",
  })
  void bash_completes(String typed, String offered) throws IOException {
    Files.writeString(directory.resolve("completion"), BASH);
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
