package dev.waggle.manager.adapter.raft.defects;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jgroups.logging.LogFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The base class of all tests here: up to five members in one thread, without sockets. */
abstract class Scene {
  /** More than any test needs to elect a leader and to bring all followers up to date. */
  private static final int ROUNDS = 12;

  static {
    LogFactory.useJdkLogger(true); // the first use of JGroups decides for all tests of this JVM
  }

  final Network net = new Network();
  final Member a = net.add("A");
  final Member b = net.add("B");
  final Member c = net.add("C");
  final Member d = net.add("D");
  final Member e = net.add("E");

  @TempDir Path directory;
  private List<String> configured = List.of();

  /** Starts the voters. A leads in term 1, and all have applied entry 1, which is "first". */
  final void begin(String voters) throws Exception {
    begin(voters, "");
  }

  final void begin(String voters, String learners) throws Exception {
    configured = List.of(voters.split(""));
    for (Member member : net.members(voters + learners)) {
      member.start(directory, configured);
    }
    elect(a, voters + learners);
    acknowledged(a.write("first"));
    settle();
  }

  /** Partitions the network so that the first side elects, and checks who wins. */
  final void elect(Member winner, String... sides) {
    net.partition(sides);
    Member coordinator = net.members(sides[0]).getFirst();
    for (int round = 0; round < ROUNDS && coordinator.collectsVotes(); round++) {
      coordinator.collectVotes();
    }
    assertThat(winner.leads()).as("%s leads", winner.id).isTrue();
  }

  final void restart(Member member) throws Exception {
    member.crash();
    member.start(directory, configured);
  }

  /** Runs enough rounds for the library to finish elections and resends. */
  final void settle() {
    for (int round = 0; round < ROUNDS; round++) {
      net.running().stream().filter(Member::collectsVotes).forEach(Member::collectVotes);
      net.running().forEach(Member::idle);
    }
  }

  /** Commits one more entry, "last", and returns all that the leader has applied. */
  final List<String> historyOf(Member leader) {
    CompletableFuture<byte[]> last = leader.write("last");
    settle();
    acknowledged(last);
    return leader.applied();
  }

  static void acknowledged(CompletableFuture<?> request) {
    assertThat(request).as("the request is acknowledged").isCompleted();
  }

  @AfterEach
  final void closes_the_logs() {
    net.running().forEach(Member::crash);
  }
}
