package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.model.spec.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recovery advice of real managers without a leader, and that following it works. */
class AdviceIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path dir;
  private final List<LoopbackNode> nodes = new ArrayList<>();
  private final Swarm swarm = new Swarm(nodes);

  @AfterEach
  void end() {
    nodes.forEach(LoopbackNode::close);
  }

  private LoopbackNode known(LoopbackNode node) {
    nodes.add(node);
    return node;
  }

  private static void awaitAdvice(LoopbackNode node, String... parts) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(node.local().error() + node.current().whyNoLeader()).contains(parts));
  }

  private static void cutLog(LoopbackNode node) throws IOException {
    Path entries = node.directory().resolve("raft/entries");
    byte[] whole = Files.readAllBytes(entries);
    Files.write(entries, Arrays.copyOf(whole, whole.length / 2));
  }

  @Test
  void all_name_the_manager_with_the_whole_log_once_none_is_off_or_locked() throws IOException {
    LoopbackNode first = known(new LoopbackNode(dir, "m1").start());
    first.init(false, true);
    String key = first.dataDirectory().lockSetting().key().orElseThrow();
    LoopbackNode second = known(new LoopbackNode(dir, "m2").start());
    LoopbackNode third = known(new LoopbackNode(dir, "m3").start());
    second.join(first, Role.MANAGER);
    third.join(first, Role.MANAGER);
    await().atMost(TIMEOUT).until(() -> second.identity().orElseThrow().managers().size() == 3);
    second.close();
    third.close();
    cutLog(second);
    cutLog(third);

    LoopbackNode damaged = known(second.restarted());
    awaitAdvice(first, "unlock\" on", second.clusterAddress(), "missing", third.clusterAddress());
    damaged.lifecycle().unlock(key);
    awaitAdvice(damaged, "missing: " + third.clusterAddress(), "Only if you cannot bring back");
    LoopbackNode last = known(third.restarted());
    last.lifecycle().unlock(key);

    for (LoopbackNode node : List.of(first, damaged, last)) {
      awaitAdvice(
          node,
          "No leader can be elected, so run \"docker swarm init --force-new-cluster\" on ",
          first.clusterAddress(),
          "can lose acknowledged writes");
    }
    assertThatThrownBy(() -> damaged.init(true)).hasMessageContaining("has newer data");
    first.init(true);
    assertThat(swarm.leader()).isSameAs(first);
    awaitAdvice(last, "docker node demote " + last.id());
    swarm.order(Role.WORKER, last);
    swarm.awaitWorker(last);
  }
}
