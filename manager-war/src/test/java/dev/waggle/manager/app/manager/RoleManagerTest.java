package dev.waggle.manager.app.manager;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RoleManagerTest {
  /** Simulates a class loading failure. */
  private static final class Broken implements RoleManager.Group {
    private final CountDownLatch checks = new CountDownLatch(2);

    @Override
    public boolean leads() {
      checks.countDown();
      throw new NoClassDefFoundError("zip file closed");
    }

    @Override
    public boolean hasCaughtUp() {
      throw new AssertionError();
    }

    @Override
    public ClusterState state() {
      throw new AssertionError();
    }

    @Override
    public LogMembers log() {
      throw new AssertionError();
    }

    @Override
    public Future<Void> remove(String raftId) {
      throw new AssertionError();
    }

    @Override
    public Future<Void> resign() {
      throw new AssertionError();
    }

    @Override
    public <R> Future<Verdict<R>> submit(Command<R> command) {
      throw new AssertionError();
    }
  }

  @Test
  void an_error_does_not_end_the_checks() throws InterruptedException {
    Broken members = new Broken();
    try (RoleManager roles = new RoleManager("a.1", members)) {
      roles.start();
      assertThat(members.checks.await(30, TimeUnit.SECONDS)).isTrue();
    }
  }
}
