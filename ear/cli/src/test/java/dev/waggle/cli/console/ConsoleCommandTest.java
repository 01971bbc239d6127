package dev.waggle.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.object.ConsoleRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsoleCommandTest {
  private static List<String> notes(
      ConsoleRole role, Optional<String> warning, Optional<String> fingerprint) {
    return ConsoleCommand.notes(
        new LinkGrant(
            "http://127.0.0.1:2392/ui/#CODE",
            "CODE",
            "anna",
            role,
            Instant.EPOCH,
            Instant.EPOCH,
            false,
            "host1",
            warning,
            fingerprint));
  }

  @Test
  void the_notes_say_what_the_link_opens_and_how_to_reach_it_but_not_its_code() {
    assertThat(
            String.join("\n", notes(ConsoleRole.ADMINISTRATOR, Optional.empty(), Optional.empty())))
        .contains("root on every node", "ssh -N -L 2392:127.0.0.1:2392 host1")
        .doesNotContain("CODE");
    assertThat(
            String.join(
                "\n", notes(ConsoleRole.VIEWER, Optional.of("No leader"), Optional.of("AB:CD"))))
        .contains("No leader.", "reads all logs", "fingerprint: AB:CD")
        .doesNotContain("ssh");
  }

  @Test
  void a_file_and_a_socket_are_logs_and_a_terminal_or_a_pipe_is_none(@TempDir Path dir)
      throws IOException {
    Path file = Files.createFile(dir.resolve("log"));
    assertThat(ConsoleCommand.isLog(Files.createSymbolicLink(dir.resolve("1"), file))).isTrue();
    assertThat(
            ConsoleCommand.isLog(Files.createSymbolicLink(dir.resolve("2"), Path.of("socket:[7]"))))
        .isTrue();
    assertThat(
            ConsoleCommand.isLog(Files.createSymbolicLink(dir.resolve("3"), Path.of("pipe:[7]"))))
        .isFalse();
  }
}
