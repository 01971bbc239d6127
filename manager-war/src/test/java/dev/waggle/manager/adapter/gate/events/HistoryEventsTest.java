package dev.waggle.manager.adapter.gate.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.Eventually;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.HistoryTail;
import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.Epoch;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HistoryEventsTest {
  private static final String PATH = "/waggle/v1/events";
  private static final HistoryLine LINE =
      new HistoryLine(new ClusterId("swarm00000000000000000000"), new Epoch(1, "abc"));

  @Test
  void each_read_goes_on_where_the_last_ended_while_the_node_is_a_manager() throws IOException {
    try (TestNode node = new TestNode().openLocal();
        Wire client = node.connect()) {
      node.history =
          (wanted, answer) -> {
            long next =
                wanted.cursor().map(HistoryCursor::index).orElse(wanted.index().orElse(0)) + 1;
            HistoryRow row = HistoryRow.gap(LINE, next, next, "are lost", Instant.EPOCH);
            if (next == 9) {
              node.leaders.noManager();
            }
            answer.accept(new HistoryTail.Rows(List.of(row), row.key().cursor(), true));
          };
      Answer.readHead(client.request("GET", PATH + "?since=7").in);
      assertThat(Answer.readChunk(client.in))
          .asString()
          .startsWith("{\"Cursor\":\"1-abc.8.0\",\"Key\":");
      assertThat(Answer.readChunk(client.in)).asString().contains("1-abc.9.0");
      assertThat(client.in.read()).isEqualTo(-1);
    }
  }

  @Test
  void clients_that_left_keep_their_places_until_their_reads_are_over() throws IOException {
    List<Consumer<HistoryTail.ReadResult>> reads = new CopyOnWriteArrayList<>();
    try (TestNode node = new TestNode().openLocal();
        Wire client = node.connect()) {
      node.history = (_, answer) -> reads.add(answer);
      for (int i = 0; i < EventSources.MAX_FOLLOWERS; i++) {
        node.connect().request("GET", PATH).close();
      }
      Eventually.holds(() -> reads.size() == EventSources.MAX_FOLLOWERS);
      assertThat(client.get(PATH).status()).isEqualTo(503);
      HistoryTail.ReadResult gone = new HistoryTail.Gone("too old");
      node.history = (_, answer) -> answer.accept(gone);
      reads.forEach(read -> read.accept(gone));
      Eventually.holds(() -> client.get(PATH).status() == 410);
    }
  }
}
