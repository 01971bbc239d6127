package dev.waggle.manager.adapter.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.raft.RaftTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.protocols.TP;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.jgroups.util.UUID;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The threads that send to other members, in a real channel. */
class SendersRaftIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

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

    bundler.send(new EmptyMessage(UUID.randomUUID()));

    assertThat(bundler.dests()).isEmpty();
  }

  /** A voter outside the view still gets messages, and has a new address after a restart. */
  @Test
  void the_sender_to_an_earlier_life_of_a_member_ends_with_the_next_leave() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1")) {
      RaftBundler bundler = bundlerOf(group.awaitLeader());
      Address self = group.awaitLeader().group().channel().orElseThrow().address();
      Address earlier = UUID.randomUUID();
      bundler.send(new EmptyMessage(self));
      bundler.send(new EmptyMessage(earlier));
      assertThat(bundler.dests()).contains(self.toString(), earlier.toString());

      bundler.removeLeftMembers(List.of(UUID.randomUUID()));

      assertThat(bundler.dests()).contains(self.toString()).doesNotContain(earlier.toString());
    }
  }

  @Test
  void two_first_messages_at_once_leave_a_sender_that_sends() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1")) {
      RaftBundler bundler = bundlerOf(group.awaitLeader());
      Hesitant member = new Hesitant();
      FutureTask<Boolean> other =
          new FutureTask<>(() -> {
            member.missed.await();
            bundler.send(new EmptyMessage(member));
            return true;
          });
      new Thread(other).start();

      bundler.send(new EmptyMessage(member));
      assertThat(other).succeedsWithin(TIMEOUT);

      AtomicBoolean taken = new AtomicBoolean();
      bundler.send(
          new EmptyMessage(member) {
            @Override
            public int size() {
              taken.set(true); // only the sender thread calls size()
              return super.size();
            }
          });

      await().atMost(TIMEOUT).untilTrue(taken);
    }
  }

  @Test
  void answers_to_appends_do_not_pass_the_thread_pool() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1", "b.1")) {
      Set<String> readers = ConcurrentHashMap.newKeySet();
      Protocol spy =
          new Protocol() {
            @Override
            public Object up(Message message) {
              if (RaftProtocol.isReplication(message)) {
                readers.add(Thread.currentThread().getName());
              }
              return super.up(message);
            }
          };
      RealGroup.Member leader = group.awaitLeader();
      ProtocolStack stack = leader.group().channel().orElseThrow().stack();
      stack.insertProtocol(spy, ProtocolStack.Position.ABOVE, TP.class);
      group.write(3);
      assertThat(readers).anyMatch(name -> name.startsWith("Connection.Receiver"));

      Message toNobody = new EmptyMessage(UUID.randomUUID());
      assertThat(((RaftTransport) stack.getTransport()).trySendDirect(toNobody))
          .as("without a connection it is left to a sender, which may dial")
          .isFalse();
    }
  }

  /** An address that delays the first thread between its failed sender lookup and the creation. */
  private static final class Hesitant extends UUID {
    private final CountDownLatch missed = new CountDownLatch(1);
    private final AtomicInteger lookUps = new AtomicInteger();

    @Override
    public int hashCode() {
      if (lookUps.incrementAndGet() == 2) {
        missed.countDown();
        Util.sleep(500);
      }
      return super.hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }
  }

  private static RaftBundler bundlerOf(RealGroup.Member member) {
    return (RaftBundler) member.group().channel().orElseThrow().stack().getTransport().getBundler();
  }
}
