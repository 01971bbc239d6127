package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.agent.adapter.engine.ReadLines;
import dev.waggle.agent.adapter.engine.TaskOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers output cases that the engine contract test cannot trigger reliably. */
class ContainerOutputTest {
  private static final String OK = "HTTP/1.0 200 OK\r\n\r\n";
  private static final String TIME = "1970-01-01T00:00:01.000000002Z";

  @Test
  void the_parts_of_a_terminals_long_line_lose_their_prefixes() throws IOException {
    String part = "x".repeat(16_384);
    ReadLines read =
        answered(OK + (TIME + " a=b " + part).repeat(3) + "\r\n" + TIME + "  next\r\n", true);
    assertThat(read.lines).containsExactly(part.repeat(3), "next");
    assertThat(read.times).containsOnly(1_000_000_002L);
  }

  @Test
  void podman_sends_no_details_so_the_first_word_is_part_of_the_line() throws IOException {
    String head = "HTTP/1.0 200 OK\r\nApi-Version: 1.41\r\nLibpod-Api-Version: 4.3.1\r\n\r\n";
    String time = "1970-01-01T01:00:01+01:00";
    ReadLines read = answered(head + time + " two words\n" + time + " one\n", true);
    assertThat(read.lines).containsExactly("two words", "one");
    assertThat(read.times).containsOnly(1_000_000_000L);
  }

  @Test
  void what_the_engine_refuses_or_breaks_off_is_told() throws IOException {
    assertThatThrownBy(
            () -> answered("HTTP/1.0 501 No\r\n\r\n{\"message\":\"no reading\"}\n", false))
        .hasMessage("no reading");
    assertThatThrownBy(() -> answered(OK + "\3\0\0\0\0\0\0\3bad", false)).hasMessage("bad");
    assertThatThrownBy(() -> answered(OK + "\1\0\0\0\0\0\0\7cut", false))
        .hasMessage("the engine closed the log stream early");
    assertThat(answered("HTTP/1.0 404 Gone\r\n\r\n{}", false).lines).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_log_that_is_cut_between_two_lines_is_not_complete(boolean terminal) throws IOException {
    String line = (terminal ? "" : "\1\0\0\0\0\0\0\44") + TIME + "  one\n";
    String chunks = "%x\r\n%s\r\n".formatted(line.length(), line).repeat(2);
    String cut = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks;
    ReadLines before = new ReadLines();

    assertThatThrownBy(() -> before.until(output(cut, terminal), TaskOutput.ReadResult.ENDED))
        .hasMessage("the engine closed the log stream early");
    assertThat(before.lines).containsExactly("one", "one");
    assertThat(answered(cut + "0\r\n\r\n", terminal).lines).containsExactly("one", "one");
  }

  private static ReadLines answered(String answer, boolean terminal) throws IOException {
    return ReadLines.of(output(answer, terminal));
  }

  private static TaskOutput output(String answer, boolean terminal) {
    InputStream in = new ByteArrayInputStream(answer.getBytes(StandardCharsets.ISO_8859_1));
    return new ContainerOutput(Channels.newChannel(in), terminal);
  }
}
