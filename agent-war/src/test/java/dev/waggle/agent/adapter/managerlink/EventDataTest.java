package dev.waggle.agent.adapter.managerlink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventDataTest {
  private final BodyQueue body = new BodyQueue(() -> Duration.ofMillis(50));

  @Test
  void events_are_the_same_however_the_bytes_come() throws IOException {
    String stream =
        "data: {\"a\":1}\n\n: alive\n\n\ndata:two\ndata: lines\nid: 7\ndata\n\nevent: x\n\ndata: last\n\n";

    for (int piece = 1; piece <= stream.length(); piece++) {
      BodyQueue cut = new BodyQueue(() -> Duration.ofMillis(50));
      for (int at = 0; at < stream.length(); at += piece) {
        cut.onNext(bytes(stream.substring(at, Math.min(stream.length(), at + piece))));
      }
      cut.onComplete();

      assertThat(events(cut)).containsExactly("{\"a\":1}", "two\nlines", "last");
    }
  }

  @Test
  void what_was_not_read_of_an_event_is_passed_over() throws IOException {
    body.onNext(bytes("data:one\n\ndata:two\n\n"));
    EventData data = new EventData(body);

    assertThat(data.next()).isTrue();
    assertThat(data.read()).isEqualTo('o');
    assertThat(data.next()).isTrue();
    assertThat(text(data)).isEqualTo("two");
  }

  @Test
  void a_stream_that_falls_silent_within_an_event_is_given_up() {
    body.onNext(bytes("data: {\"a\":"));
    EventData data = new EventData(body);

    assertThat(data.next()).isTrue();
    assertThatThrownBy(data::readAllBytes)
        .isInstanceOf(ManagerFailure.Unreachable.class)
        .hasMessageContaining("no message for");
  }

  private static List<String> events(BodyQueue from) throws IOException {
    EventData data = new EventData(from);
    List<String> events = new ArrayList<>();
    while (data.next()) {
      events.add(text(data));
    }
    return events;
  }

  /** Strips each line, since the space after "data:" is irrelevant to JSON. */
  private static String text(EventData data) throws IOException {
    return new String(data.readAllBytes(), StandardCharsets.UTF_8)
        .lines()
        .map(String::strip)
        .reduce((a, b) -> a + "\n" + b)
        .orElse("");
  }

  private static List<ByteBuffer> bytes(String text) {
    return List.of(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer());
  }
}
