package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.stack.Note;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class TerminalTest {
  @Test
  void like_warnings_are_one_line_and_errors_are_not() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    new Terminal(InputStream.nullInputStream(), out, out, false, false)
        .printErr(
            List.of(
                new Note(Note.Level.WARNING, "c.yaml", 3, "services.a.build", "is not built"),
                Note.warning("other"),
                new Note(Note.Level.WARNING, "c.yaml", 7, "services.b.build", "is not built"),
                new Note(Note.Level.WARNING, "d.yaml", 2, "services.a.build", "is not built"),
                Note.warning("other"),
                new Note(Note.Level.ERROR, "c.yaml", 4, "", "is wrong"),
                new Note(Note.Level.ERROR, "c.yaml", 8, "", "is wrong")));

    assertThat(bytes.toString(UTF_8).lines())
        .containsExactly(
            "warning: c.yaml:3: services.a.build: is not built (also services.b.build, d.yaml:2)",
            "warning: other",
            "error: c.yaml:4: is wrong",
            "error: c.yaml:8: is wrong");
  }
}
