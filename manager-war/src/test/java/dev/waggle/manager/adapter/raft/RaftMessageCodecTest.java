package dev.waggle.manager.adapter.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.RaftMessage;
import dev.waggle.manager.core.raft.RaftMessage.Append;
import dev.waggle.manager.core.raft.RaftMessage.AppendAnswer;
import dev.waggle.manager.core.raft.RaftMessage.InstallSnapshot;
import dev.waggle.manager.core.raft.RaftMessage.LogEnd;
import dev.waggle.manager.core.raft.RaftMessage.Resigned;
import dev.waggle.manager.core.raft.RaftMessage.Unreached;
import dev.waggle.manager.core.raft.RaftMessage.VoteAnswer;
import dev.waggle.manager.core.raft.RaftMessage.VoteRequest;
import dev.waggle.manager.core.raft.StoredSnapshot;
import dev.waggle.manager.core.raft.VoterHistory;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests wire compatibility with older managers, as needed during a rolling upgrade. */
class RaftMessageCodecTest {
  /** Kind, term, term of the round, granted, pre-vote. */
  private static final int OLD_ANSWER = 1 + 8 + 8 + 1 + 1;

  @Test
  void an_answer_tells_of_a_loss_and_the_logs_end_behind_what_older_managers_read()
      throws Exception {
    VoteAnswer answer = new VoteAnswer(3, 4, false, true, "k7q2", Optional.empty());
    byte[] bytes = RaftMessageCodec.encode(answer);
    assertThat(RaftMessageCodec.decode(bytes, 0, bytes.length)).isEqualTo(answer);

    byte[] old = RaftMessageCodec.encode(new VoteAnswer(3, 4, false, true, "", Optional.empty()));
    assertThat(old).hasSize(OLD_ANSWER).isEqualTo(Arrays.copyOf(bytes, OLD_ANSWER));
    assertThat(RaftMessageCodec.decode(old, 0, old.length))
        .isEqualTo(new VoteAnswer(3, 4, false, true, "", Optional.empty()));

    VoteAnswer end = new VoteAnswer(3, 4, false, true, "", Optional.of(new LogEnd(2, 7)));
    byte[] both = RaftMessageCodec.encode(end);
    assertThat(old).isEqualTo(Arrays.copyOf(both, OLD_ANSWER));
    assertThat(RaftMessageCodec.decode(both, 0, both.length)).isEqualTo(end);
  }

  /** The bytes are those of version 1c6774b. The log stores the voter list in the same format. */
  @Test
  void each_message_has_the_bytes_that_released_managers_know() throws Exception {
    LogEntry voters = VoterHistory.entry(3, List.of("ä.1", "b.1"));
    LogEntry proposed = new LogEntry(3, new byte[] {7, 8});
    StoredSnapshot snapshot = new StoredSnapshot(7, 2, List.of("a.1"), new byte[] {5, 6});
    isSent(
        new Append(3, 7, 2, List.of(voters, proposed), 6, 9),
        "01 0000000000000003 0000000000000007 0000000000000002 0000000000000006 0000000000000009"
            + " 00000002 0000000000000003 01 00000010 01 00000002 0004 c3a42e31 0003 622e31"
            + " 0000000000000003 00 00000002 0708");
    isSent(
        new AppendAnswer(3, true, 9, 9),
        "02 0000000000000003 01 0000000000000009 0000000000000009");
    isSent(
        new InstallSnapshot(3, snapshot),
        "03 0000000000000003 0000000000000007 0000000000000002 00000001 0003 612e31 00000002 0506");
    isSent(
        new VoteRequest(4, 3, 9, true), "04 0000000000000004 0000000000000003 0000000000000009 01");
    isSent(new Resigned(3), "06 0000000000000003");
    isSent(new Unreached(3, "c.1"), "07 0000000000000003 0003 632e31");
  }

  private static void isSent(RaftMessage message, String hex) throws Exception {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(RaftMessageCodec.encode(message)).isEqualTo(bytes);
    RaftMessage read = RaftMessageCodec.decode(bytes, 0, bytes.length);
    assertThat(RaftMessageCodec.encode(read)).isEqualTo(bytes);
  }
}
