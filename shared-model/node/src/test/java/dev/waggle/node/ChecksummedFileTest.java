package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.waggle.testing.DiskWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChecksummedFileTest {
  private static final Note NOTE = new Note("text");

  @TempDir private Path dir;

  public record Note(String text) {}

  private ChecksummedFile<Note> note() {
    return new ChecksummedFile<>(dir.resolve("note"), Note.class);
  }

  @Test
  void only_a_durable_write_forces_the_file_and_then_its_name() throws IOException {
    assertThat(DiskWatch.during(dir, () -> note().write(NOTE))).containsExactly("write note.new");
    assertThat(DiskWatch.during(dir, () -> note().writeDurably(NOTE)))
        .containsExactly("write note.new", "force note.new", "force .");
    assertThat(note().read()).contains(NOTE);
    assertThat(Files.getPosixFilePermissions(note().file()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void a_failed_write_leaves_nothing() throws IOException {
    Files.createDirectory(note().file());
    assertThatIOException().isThrownBy(() -> note().write(NOTE));
    assertThat(dir.toFile().list()).containsExactly("note");
    assertThatIOException().isThrownBy(() -> note().writeDurably(NOTE));
    assertThat(dir.toFile().list()).containsExactly("note");
  }
}
