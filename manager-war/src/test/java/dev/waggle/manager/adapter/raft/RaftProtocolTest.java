package dev.waggle.manager.adapter.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import dev.waggle.manager.adapter.raft.library.RaftAddresses;
import dev.waggle.manager.adapter.raft.library.RunningRaft;
import dev.waggle.manager.core.raft.AskedRules;
import dev.waggle.manager.core.raft.RaftMember;
import dev.waggle.manager.core.raft.RaftMessage;
import dev.waggle.manager.core.raft.RaftMessage.Append;
import dev.waggle.manager.core.raft.RaftMessage.InstallSnapshot;
import dev.waggle.manager.core.raft.RaftMessage.VoteRequest;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.raft.RaftTuning;
import dev.waggle.manager.core.raft.RecordingMachine;
import dev.waggle.manager.core.raft.Replica;
import dev.waggle.manager.core.raft.StoredSnapshot;
import dev.waggle.manager.core.raft.VoterHistory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that the classes in the JGroups stack make no decisions. They pass incoming messages to
 * the Raft rules on the library's single thread, and ignore the library's own messages.
 */
class RaftProtocolTest {
  private static final List<String> THREE = List.of("a.1", "b.1", "c.1");

  private final AskedRules rules = new AskedRules();
  private final RecordingMachine machine = new RecordingMachine();
  private final ChecksummedLog log = ChecksummedLog.open(new SimulatedDisk(), SimulatedDisk.CIPHER);
  private final Address me = RaftAddresses.random("a.1");
  private final Address other = RaftAddresses.random("b.1");
  private RunningRaft running;
  private RaftProtocol raft;
  private ElectionProtocol election;

  @BeforeEach
  void start() {
    log.append(1, List.of(VoterHistory.entry(1, THREE)));
    RaftMember member = new RaftMember("a.1", THREE, RaftTuning.DEFAULT);
    Replica replica = new Replica(member, log, machine, (_, _) -> {}, rules);
    running = new RunningRaft(replica, (_, _) -> {}, false, _ -> {});
    raft = new RaftProtocol(running, new LowDiskMembers("a.1", () -> false));
    election = new ElectionProtocol(running, raft);
    raft.setElection(election);
    running.start();
  }

  @AfterEach
  void stop() {
    running.stop();
  }

  private Message ours(Protocol carrier, RaftMessage message) {
    return with(carrier, new RaftMessageHeader(message.term()), RaftMessageCodec.encode(message));
  }

  private Message with(Protocol carrier, RaftHeader header, byte[] body) {
    return new BytesMessage(me, body).setSrc(other).putHeader(carrier.getId(), header);
  }

  @Test
  void what_comes_through_the_stack_is_judged_by_the_rules_on_the_nodes_thread() {
    byte[] state = "9\n".getBytes(StandardCharsets.UTF_8);
    raft.up(ours(raft, new Append(1, 1, 1, List.of(), 1, 0)));
    raft.up(ours(raft, new InstallSnapshot(1, new StoredSnapshot(9, 1, THREE, state))));
    election.up(ours(election, new VoteRequest(9, 9, 9, false)));
    Awaitility.await()
        .untilAsserted(() ->
            assertThat(rules.asked())
                .containsExactly(
                    "append on raft-a.1-1", "install on raft-a.1-1", "vote on raft-a.1-1"));
    assertThat(machine.installs()).isEqualTo(1);
  }

  @Test
  void the_librarys_own_messages_do_nothing() {
    raft.up(with(raft, new AppendEntriesRequest(other, 9, 1, 1, 9, 1), new byte[0]));
    election.up(with(election, new LeaderElected(other).currTerm(9), new byte[0]));
    settle();
    assertThat(rules.asked()).isEmpty();
    assertThat(log.currentTerm()).isEqualTo(1);
    assertThat(log.lastAppended()).isEqualTo(1);
  }

  @Test
  void r16_a_message_of_another_format_is_not_read() throws Exception {
    Append append = new Append(9, 1, 1, List.of(), 1, 0);
    RaftMessageHeader newer = new RaftMessageHeader(9);
    ByteArrayDataOutputStream bytes = new ByteArrayDataOutputStream();
    newer.writeTo(bytes);
    bytes.buffer()[0] = RaftMessageHeader.FORMAT + 1;
    RaftMessageHeader read = new RaftMessageHeader();
    read.readFrom(new ByteArrayDataInputStream(bytes.buffer()));
    raft.up(with(raft, read, RaftMessageCodec.encode(append)));
    settle();
    assertThat(rules.asked()).isEmpty();
    assertThat(log.currentTerm()).isEqualTo(1);
  }

  @Test
  void unreadable_bytes_do_nothing() {
    raft.up(with(raft, new RaftMessageHeader(9), new byte[] {1, 2, 3}));
    settle();
    assertThat(log.currentTerm()).isEqualTo(1);
    assertThat(running.status().failure()).isEmpty();
  }

  /** Covers rule R15 of docs/design/raft-rules.md. */
  @Test
  void a_raft_id_twice_in_the_view_is_told_to_the_node() {
    election.handleView(View.create(me, 1, me, other, RaftAddresses.random("b.1")));
    settle();
    election.up(ours(election, new VoteRequest(2, 9, 9, true)));
    settle();
    assertThat(running.status().reachable()).containsExactlyInAnyOrder("a.1", "b.1");
    assertThat(running.status().role()).isNotEqualTo(RaftStatus.Role.LEADER);
  }

  @Test
  void views_and_votes_start_no_voting_thread() {
    election.handleView(View.create(me, 1, me, other));
    election.startVotingThread();
    assertThat(election.isVotingThreadRunning()).isFalse();
  }

  /** The protocol ids are part of every message. */
  @Test
  void released_managers_know_the_numbers_of_the_protocols() {
    SilenceDetector detector =
        new SilenceDetector(new RaftTransport(), new VERIFY_SUSPECT2(), () -> Duration.ZERO);
    assertThat(Stream.of(election, raft, new RaftTransport(), detector).map(Protocol::getId))
        .containsExactly((short) 1520, (short) 1521, (short) 1522, (short) 1523);
  }

  private void settle() {
    assertThat(running.await((_, _) -> {}, Duration.ofSeconds(30))).isTrue();
  }
}
