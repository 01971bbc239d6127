package dev.waggle.manager.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.node.WorkLimiter;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedHashMap;
import jakarta.ws.rs.core.MultivaluedMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.annotation.Annotation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class JsonBodyWriterTest {
  private static final String LONG = "x".repeat(1_000);

  private final JsonBodyWriter writer = new JsonBodyWriter();
  private final MultivaluedMap<String, Object> headers = new MultivaluedHashMap<>();

  @Test
  void a_small_answer_says_how_long_it_is_and_ends_in_a_newline() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    write(Map.of("message", "no"), out);

    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("{\"message\":\"no\"}\n");
    assertThat(headers.getFirst("Content-Length")).isEqualTo("17");
  }

  /** Streams 100 MB. The client must receive each part before the next is produced. */
  @Test
  void a_large_answer_is_made_while_it_is_read() throws IOException {
    AtomicInteger made = new AtomicInteger();
    List<Map<String, String>> answer =
        new AbstractList<>() {
          @Override
          public Map<String, String> get(int index) {
            return Map.of("T", LONG + made.incrementAndGet());
          }

          @Override
          public int size() {
            return 100_000;
          }
        };
    long[] sent = new long[1];
    OutputStream client =
        new OutputStream() {
          @Override
          public void write(int b) {
            sent[0]++;
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            sent[0] += length;
            long waiting = made.get() * 1_000L - sent[0];
            assertThat(waiting).isLessThan(2 * AnswerStream.PART_BYTES);
          }
        };

    write(answer, client);

    assertThat(sent[0]).isGreaterThan(100_000_000);
    assertThat(headers).doesNotContainKey("Content-Length");
  }

  @Test
  void a_client_that_leaves_gives_its_turn_back() {
    OutputStream gone =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw new IOException("broken pipe");
          }
        };

    for (int i = 0; i < 2 * JsonBodyWriter.MAX_RUNNING; i++) {
      assertThatThrownBy(() -> write(Collections.nCopies(1_000, Map.of("T", LONG)), gone))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void who_comes_when_all_turns_are_taken_is_refused_and_the_next_one_is_not() throws IOException {
    WorkLimiter limiter = new WorkLimiter(1, 1, Duration.ofMillis(1));
    byte[] large = new byte[AnswerStream.PART_BYTES + 1];
    AnswerStream first = new AnswerStream(headers, OutputStream.nullOutputStream(), limiter);
    AnswerStream second = new AnswerStream(headers, OutputStream.nullOutputStream(), limiter);
    first.write(large);

    assertThatThrownBy(() -> second.write(large))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("too many large responses in progress");

    first.close();
    second.write(large);
  }

  private void write(Object answer, OutputStream out) throws IOException {
    writer.writeTo(
        new JsonBody(answer),
        JsonBody.class,
        JsonBody.class,
        new Annotation[0],
        MediaType.APPLICATION_JSON_TYPE,
        headers,
        out);
  }
}
