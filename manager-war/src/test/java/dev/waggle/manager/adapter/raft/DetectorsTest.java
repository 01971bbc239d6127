package dev.waggle.manager.adapter.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.raft.library.RaftAddresses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.ViewId;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.Test;

/** Tests the messages that the two detectors send per tick, without a channel or a timer. */
class DetectorsTest {
  static {
    JGroupsLogs.configure();
  }

  private static final Address A = RaftAddresses.random("a.1");
  private static final Address B = RaftAddresses.random("b.1");
  private static final Address C = RaftAddresses.random("c.1");

  private final List<Message> sent = new ArrayList<>();
  private final Protocol below =
      new Protocol() {
        @Override
        public Object down(Message message) {
          return sent.add(message);
        }
      };
  private final SplitDetector splits = new SplitDetector(() -> List.of("a.1", "b.1", "c.1"));

  private void sees(Address... members) {
    splits.setDownProtocol(below).setValue("view", View.create(A, 1, members));
    assertThat(searches()).as("in a new view").isEqualTo(SplitDetector.SEARCH_TICKS);
  }

  private int searches() {
    sent.clear();
    IntStream.range(0, SplitDetector.SEARCH_TICKS).forEach(_ -> splits.tick());
    return sent.size();
  }

  @Test
  void a_complete_view_searches_seldom_and_as_the_library_does() {
    sees(A, B, C);
    splits.addInfo(B, new ViewId(A, 1), null, null);

    assertThat(searches()).isOne();
    assertThat(sent.getFirst().getHeaders()).containsOnlyKeys(new MERGE3().getId());
  }

  @Test
  void a_view_without_a_voter_searches_in_each_turn() {
    sees(A, B);

    assertThat(searches()).isEqualTo(SplitDetector.SEARCH_TICKS);
  }

  @Test
  void another_view_is_answered_at_once_but_not_back_and_forth() {
    sees(A, B, C);
    sent.clear();
    splits.addInfo(B, new ViewId(B, 2), null, null);
    splits.addInfo(C, new ViewId(B, 2), null, null);

    assertThat(sent).hasSize(1);
    assertThat(searches()).isEqualTo(SplitDetector.SEARCH_TICKS);
  }

  @Test
  void only_a_member_that_gets_nothing_from_raft_gets_heartbeats() {
    SilenceDetector silence =
        new SilenceDetector(new RaftTransport(), new VERIFY_SUSPECT2(), () -> Duration.ofHours(1));
    silence
        .setInterval(600_000)
        .setDownProtocol(below)
        .setAddress(A)
        .setValue("members", List.of(A, B, C));
    Message append = new EmptyMessage(B).putHeader(RaftProtocol.ID, new RaftMessageHeader(1));
    silence.down(append);
    silence.createTimeoutChecker().run();
    silence.createTimeoutChecker().run();
    assertThat(sent).extracting(Message::getDest).containsExactly(B, C, C);

    sent.clear();
    silence.setValue("interval", 0L);
    silence.createTimeoutChecker().run();
    assertThat(sent)
        .as("Raft's message is too old")
        .extracting(Message::getDest)
        .containsExactly(B, C);
  }
}
