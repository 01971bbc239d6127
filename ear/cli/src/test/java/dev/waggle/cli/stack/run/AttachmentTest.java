package dev.waggle.cli.stack.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.command.Duplex;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.model.stack.RunRequestBuilder;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.io.SequenceInputStream;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AttachmentTest {
  /** Reading an unconnected pipe fails. */
  private final InputStream broken = new PipedInputStream();

  private Optional<Failure> attach(
      String sent, InputStream rest, Closeable onInputEnd, boolean stdin) throws IOException {
    InputStream head =
        new ByteArrayInputStream(("HTTP/1.1 101 UPGRADED\r\n\r\n" + sent).getBytes(UTF_8));
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    Attachment attachment =
        new Attachment(
            new Duplex(new SequenceInputStream(head, rest), _ -> {}, onInputEnd, rest),
            new Terminal(broken, nowhere, nowhere, false, false),
            RunRequestBuilder.builder()
                .service("db")
                .command(List.of())
                .entrypoint(List.of())
                .env(List.of())
                .openStdin(stdin)
                .build());
    var end = attachment.start("/containers/db");
    attachment.startInput();
    return end.join();
  }

  @Test
  void a_connection_reset_is_not_the_end_of_the_output() throws IOException {
    assertThat(attach("\1\0", broken, () -> {}, false)).isPresent();
    assertThat(attach("", broken, () -> {}, false)).isPresent();
  }

  @Test
  void a_read_error_is_no_end_of_the_input() throws IOException {
    try (PipedOutputStream container = new PipedOutputStream()) {
      assertThat(attach("", new PipedInputStream(container), container, true).orElseThrow())
          .hasMessageContaining("cannot read the input");
    }
  }
}
