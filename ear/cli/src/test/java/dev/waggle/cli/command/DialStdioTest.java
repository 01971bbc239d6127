package dev.waggle.cli.command;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.cli.Typed;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DialStdioTest {
  @Test
  void a_failed_ssh_is_no_end_of_the_stream(@TempDir Path home) throws IOException {
    Files.writeString(
            home.resolve("docker"), "#!/bin/sh\necho 'ssh has exited with exit status 255' >&2")
        .toFile()
        .setExecutable(true);
    try (Duplex stream = new DialStdio(Typed.caller(home, home, Map.of()), "ssh", _ -> {}).open()) {
      assertThatThrownBy(stream.in()::readAllBytes).isInstanceOf(EOFException.class);
    }
  }
}
