package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.node.AgentDirectory;
import dev.waggle.node.AssignedRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks that a node leaks nothing when it repeatedly creates and leaves swarms. */
@ExtendWith(SharedNode.class)
@Timeout(600)
class SwarmCyclesIT {
  private static final int WARM_UP = 3;
  private static final int CYCLES = 20;
  private static final Duration QUICK = Duration.ofSeconds(60);

  /** Classes whose instance counts must not grow after the warm-up cycles. */
  private static final List<String> PARTS =
      List.of(
          "dev.waggle.manager.app.manager.ManagerRuntime",
          "dev.waggle.manager.app.manager.ControlLoop",
          "dev.waggle.manager.adapter.raft.RaftGroup",
          "dev.waggle.manager.core.leader.ControlPlane",
          "org.jgroups.JChannel",
          "io.netty.channel.epoll.EpollServerSocketChannel",
          "io.netty.channel.epoll.EpollSocketChannel",
          "jdk.internal.net.http.HttpClientImpl",
          "java.lang.Thread");

  /** NetworkReconciler deletes these files asynchronously. */
  private static final List<String> OF_A_MEMBER = List.of("agent/tunnel.key", "agent/network.json");

  @Test
  void nothing_is_left_of_twenty_swarms(NodeProcess node) throws Exception {
    if (node.api().get("/swarm").status() == 200) {
      node.leave();
    }
    cycles(node, WARM_UP);
    awaitAgentLeft(node);
    Set<Integer> ports = settled(() -> ports(node));
    assertThat(ports).isNotEmpty();
    Set<String> files = settled(() -> files(node));
    OF_A_MEMBER.forEach(files::remove); // a lagging NetworkReconciler may recreate them
    Heap heap = Heap.of(node);
    int threads = threads(node);
    int stackTraces = node.stackTraces().size();

    cycles(node, CYCLES);
    awaitAgentLeft(node);

    await("ports like before")
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(ports(node)).isEqualTo(ports));
    await("files like before")
        .atMost(Duration.ofMinutes(2))
        .ignoreException(UncheckedIOException.class) // a file may vanish during the listing
        .untilAsserted(() -> assertThat(files(node)).isEqualTo(files));
    await("threads like before, " + threads)
        .atMost(Duration.ofMinutes(2))
        .until(() -> threads(node) <= threads + 3);
    await("objects like before, " + parts(heap))
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(more(parts(Heap.of(node)), parts(heap))).isEmpty());
    assertThat(Heap.of(node).bytes() - heap.bytes()).as("bytes of heap").isLessThan(8L << 20);
    assertThat(node.stackTraces()).hasSize(stackTraces);
  }

  private static void cycles(NodeProcess node, int count) throws IOException {
    long quickest = Long.MAX_VALUE;
    for (int i = 0; i < count; i++) {
      long begin = System.nanoTime();
      node.init();
      assertThat(node.api().get("/services").status()).isEqualTo(200);
      node.leave();
      assertThat(node.api().get("/services").status()).isEqualTo(503);
      quickest = Math.min(quickest, System.nanoTime() - begin);
    }
    // A needless wait slows every cycle, while a busy machine slows only some.
    assertThat(Duration.ofNanos(quickest)).as("the quickest cycle").isLessThan(QUICK);
  }

  /** Waits for a stable result, since a port or file may be about to disappear. */
  private static <T> T settled(Callable<T> check) {
    AtomicReference<T> last = new AtomicReference<>();
    return await("no more changes")
        .atMost(Duration.ofMinutes(2))
        .during(Duration.ofSeconds(5))
        .ignoreException(UncheckedIOException.class)
        .until(check, now -> now.equals(last.getAndSet(now)));
  }

  /** The agent leaves asynchronously after the node, and deletes its fence last. */
  private static void awaitAgentLeft(NodeProcess node) {
    Path fence = node.data().resolve(AgentDirectory.NAME).resolve(AgentDirectory.FENCE);
    await("the agent has left, too")
        .atMost(Duration.ofMinutes(2))
        .until(() -> !Files.exists(AssignedRole.file(node.data())) && !Files.exists(fence));
    await("its networks are forgotten")
        .atMost(Duration.ofMinutes(2))
        .until(() -> OF_A_MEMBER.stream().map(node.data()::resolve).noneMatch(Files::exists));
  }

  private static int threads(NodeProcess node) throws IOException {
    try (Stream<Path> tasks = Files.list(Path.of("/proc/" + node.pid() + "/task"))) {
      return (int) tasks.count();
    }
  }

  private static Set<Integer> ports(NodeProcess node) throws IOException {
    return new TreeSet<>(ListeningPorts.of(node.pid()).keySet());
  }

  /** Lists the node's files, except temporary files and logs. */
  private static Set<String> files(NodeProcess node) throws IOException {
    Path data = node.data();
    try (Stream<Path> files = Files.walk(data)) {
      return files
          .map(file -> data.relativize(file).toString())
          .filter(name -> !name.startsWith("tmp/") && !name.startsWith("log/"))
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  /** Returns the classes whose instance counts grew. Tolerates three extra threads. */
  private static Map<String, Long> more(Map<String, Long> now, Map<String, Long> before) {
    Map<String, Long> more = new TreeMap<>();
    now.forEach((name, count) -> {
      long spare = name.equals("java.lang.Thread") ? 3 : 0;
      if (count > before.getOrDefault(name, 0L) + spare) {
        more.put(name, count);
      }
    });
    return more;
  }

  private static Map<String, Long> parts(Heap heap) {
    Map<String, Long> parts = new TreeMap<>(heap.objects());
    parts.keySet().retainAll(PARTS);
    return parts;
  }
}
