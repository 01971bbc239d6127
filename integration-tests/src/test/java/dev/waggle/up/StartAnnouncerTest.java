package dev.waggle.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.node.Greetings;
import dev.waggle.manager.app.manager.MachineProbes;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.NodeIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher's announcement against the manager's probe; neither module sees the other. */
class StartAnnouncerTest {

  private static final NodeId NODE = new NodeId("ddddddddddddddddddddddddd");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final NodeIdentity LEADER =
      new NodeIdentity(
          NodeIdentity.FORMAT,
          new NodeId("aaaaaaaaaaaaaaaaaaaaaaaaa"),
          new ClusterId("sssssssssssssssssssssssss"),
          Role.MANAGER,
          NodeIdentity.Stage.MEMBER,
          new Epoch(1, "abc"),
          List.of(),
          Optional.empty(),
          new NodeIdentity.Listeners(
              "127.0.0.1:1",
              "127.0.0.1:1",
              "127.0.0.1:2",
              Optional.empty(),
              Optional.empty(),
              false),
          NodeIdentity.DiskIdentity.NONE);

  @TempDir private Path data;

  private void kept(String line) throws IOException {
    Files.writeString(Files.createDirectories(data.resolve("agent")).resolve("probe"), line);
  }

  private static ServerSocket anyPort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
  }

  @Test
  void the_leaders_probe_hears_which_node_is_starting_in_which_boot() throws IOException {
    String address;
    try (ServerSocket last = anyPort()) {
      address = "127.0.0.1:" + last.getLocalPort();
    }
    kept(NODE + " " + address + "\n");
    String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    ProbeResult heard = new ProbeResult(NODE, LEADER.nodeId(), true, 1).withStarting(boot);
    List<ProbeResult> results = new CopyOnWriteArrayList<>();

    StartAnnouncer announcer = StartAnnouncer.open(data);
    try (announcer;
        MachineProbes probes = new MachineProbes(new PeerHttp(Optional::empty))) {
      await()
          .atMost(TIMEOUT)
          .until(() -> {
            probes.probe(LEADER, List.of(new ProbeRequest(NODE, address, 1, false)), results::add);
            return results.contains(heard);
          });
      assertThat(Greetings.bootIdIfStarting(LEADER.nodeId(), address))
          .as("of another node")
          .isEmpty();
    }

    await().atMost(TIMEOUT).until(() -> Greetings.bootIdIfStarting(NODE, address).isEmpty());
  }

  @Test
  void no_file_a_damaged_one_or_a_port_in_use_does_not_stop_the_start() throws IOException {
    StartAnnouncer.open(data).close();
    try (ServerSocket taken = anyPort()) {
      for (String rest :
          List.of("", "\0", "127.0.0.1:99999", "127.0.0.1:" + taken.getLocalPort())) {
        kept(NODE + " " + rest + "\n");
        StartAnnouncer.open(data).close();
      }
    }
  }
}
