package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFileTest {
  @Test
  void a_link_in_its_place_is_not_followed(@TempDir Path directory) throws IOException {
    Path other = Files.writeString(directory.resolve("other"), "kept");
    Path part = PrivateFile.partOf(directory.resolve("backup"));

    try (FileChannel channel = PrivateFile.create(part)) {
      Files.delete(part);
      Files.createSymbolicLink(part, other);
      channel.write(UTF_8.encode("lost"));
    }

    assertThatThrownBy(() -> PrivateFile.create(part))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(other).hasContent("kept");
  }
}
