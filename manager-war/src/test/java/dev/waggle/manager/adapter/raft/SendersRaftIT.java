package dev.waggle.manager.adapter.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.raft.RaftTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The threads that send to other members: each would keep the whole manager in memory. */
class SendersRaftIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path dir;

  @AfterEach
  void nothing_is_left_behind() {
    Members.awaitNoRaftThreads();
  }

  @Test
  void a_message_that_comes_after_the_close_starts_no_sender() throws Exception {
    RaftBundler bundler;
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1")) {
      bundler = bundlerOf(group.awaitLeader());
    }

    bundler.send(new BytesMessage(UUID.randomUUID(), new byte[1]));

    assertThat(bundler.destinations()).isEmpty();
  }

  @Test
  void the_sender_to_an_earlier_life_of_a_member_ends() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1", "b.1", "c.1")) {
      RealGroup.Member goes = group.members.lastEntry().getValue();
      List<RaftBundler> others =
          group.members.values().stream()
              .filter(member -> !member.equals(goes))
              .map(SendersRaftIT::bundlerOf)
              .toList();
      others.forEach(bundler -> bundler.removeDelay(0));
      Address first = goes.group().channel().orElseThrow().address();
      Predicate<RaftBundler> sendsToFirst = bundler -> bundler.destinations().contains(first);
      group.stop(goes);
      group.write(5); // a voter is talked to though it is out of the view
      await().atMost(PATIENCE).until(() -> others.stream().anyMatch(sendsToFirst));

      group.start(goes.config.raftId());
      group.write(5);
      group.awaitAgreement();
      group.stop(goes);

      await().atMost(PATIENCE).until(() -> others.stream().noneMatch(sendsToFirst));
    }
  }

  private static RaftBundler bundlerOf(RealGroup.Member member) {
    return (RaftBundler) member.group().channel().orElseThrow().stack().getTransport().getBundler();
  }
}
