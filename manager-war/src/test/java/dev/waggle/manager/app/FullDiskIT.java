package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.payload.ConfigCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.testing.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Managers whose data directories are on file systems that really fill up. */
class FullDiskIT {
  private static final int LARGE = 400_000;

  @TempDir private Path dir;
  private final List<LoopbackNode> nodes = new ArrayList<>();
  private final List<SmallDisk> disks = new ArrayList<>();
  private final Swarm swarm = new Swarm(nodes);
  private int configs;

  @AfterEach
  void end() {
    nodes.forEach(LoopbackNode::close);
    disks.forEach(SmallDisk::close);
  }

  private LoopbackNode started(String name, int megabytes) throws IOException {
    disks.add(SmallDisk.mount(dir.resolve(name), megabytes << 10));
    LoopbackNode node = new LoopbackNode(dir.resolve(name), name).start();
    nodes.add(node);
    return node;
  }

  private Command<ConfigId> config(int bytes) {
    byte[] data = new byte[bytes];
    new Random(configs).nextBytes(data);
    String json =
        "{\"Name\":\"c%d\",\"Data\":\"%s\"}"
            .formatted(configs++, Base64.getEncoder().encodeToString(data));
    return ConfigCommands.create(EngineJson.api().fromJson(json, ConfigSpec.class));
  }

  private static Command<?> service(String name, int replicas) {
    String json =
        """
        {"Name":"%s","TaskTemplate":{"ContainerSpec":{"Image":"web"}},
         "Mode":{"Replicated":{"Replicas":%d}}}\
        """
            .formatted(name, replicas);
    return ServiceCommands.create(
        EngineJson.api().fromJson(json, ServiceSpec.class), Optional.empty());
  }

  private <R> R write(Command<R> command) {
    return swarm.leader().current().submit(command);
  }

  private static void soon(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(RejectedException.class)
        .untilAsserted(assertion);
  }

  @Test
  void a_manager_without_a_reserve_resumes_when_there_is_room_and_stays_unlocked()
      throws IOException {
    LoopbackNode only = started("a", 8);
    only.init(false, true);
    ConfigId before = write(config(10));

    disks.getFirst().fill();
    assertThatThrownBy(() -> write(config(20_000))).isInstanceOf(RejectedException.class);
    soon(() -> assertThat(only.local().error()).contains("No space left on device"));
    disks.getFirst().free();

    soon(() -> only.current().submit(config(20_000)));
    assertThat(only.state().configs().get(before)).isPresent();
    assertThat(only.local().state()).isEqualTo(LocalSwarm.State.ACTIVE);
  }

  @Test
  void three_full_managers_take_small_changes_and_elect_and_refuse_large_ones() throws Exception {
    LoopbackNode first = started("a", 64);
    first.init(false);
    started("b", 64).join(first, Role.MANAGER);
    started("c", 64).join(first, Role.MANAGER);
    write(service("old", 3));
    for (LoopbackNode node : nodes) {
      soon(() ->
          assertThat(node.dataDirectory().raftDirectory().resolve("entries.reserve")).exists());
      soon(() -> assertThat(node.dataDirectory().raftDirectory().resolve("meta.reserve")).exists());
    }

    for (SmallDisk disk : disks) {
      disk.keepFull();
    }
    for (LoopbackNode node : nodes) {
      soon(() -> assertThat(node.local().warnings()).anyMatch(w -> w.contains("only small")));
    }
    List<ConfigId> written = new ArrayList<>(List.of(write(config(20_000))));
    assertThatThrownBy(() -> write(config(LARGE))).hasMessageContaining("out of disk space");
    assertThatThrownBy(() -> write(service("many", 5_000)))
        .hasMessageContaining("out of disk space");
    assertThat(swarm.leader().state().configs().size()).isEqualTo(1);
    write(ServiceCommands.remove("old"));
    for (int election = 0; election < 3; election++) {
      LoopbackNode leader = swarm.leader();
      long term = leader.current().group().orElseThrow().status().term();
      leader.current().group().orElseThrow().resign().get();
      soon(() -> written.add(write(config(5_000))));
      assertThat(swarm.leader().current().group().orElseThrow().status().term())
          .isGreaterThan(term);
    }
    assertThat(nodes).allMatch(node -> node.local().error().isEmpty());

    for (SmallDisk disk : disks) {
      disk.free();
    }
    soon(() -> written.add(write(config(LARGE))));
    for (LoopbackNode node : List.copyOf(nodes)) {
      soon(() -> assertThat(node.local().warnings()).isEmpty());
      LoopbackNode again = node.restarted();
      nodes.add(again);
      soon(() -> assertThat(written).allMatch(id -> again.state().configs().get(id).isPresent()));
    }
  }
}
