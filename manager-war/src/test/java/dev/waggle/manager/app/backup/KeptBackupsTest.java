package dev.waggle.manager.app.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.backup.RestoredState;
import dev.waggle.manager.core.cluster.NewNode;
import dev.waggle.manager.core.slot.NodeStanding;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NodeDescription;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import dev.waggle.model.task.TaskState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Every later version restores these files, which {@code waggle backup} wrote. Never replace one:
 * add another for a new format. The swarm had one manager, two workers, and a service on an
 * overlay.
 */
class KeptBackupsTest {
  @Test
  void format_1_is_restored() throws IOException {
    RestoredState read;
    try (InputStream file = KeptBackupsTest.class.getResourceAsStream("format-1.backup")) {
      read = Backups.read(ByteBuffer.wrap(file.readAllBytes()), "a backup of format 1");
    }
    NewNode self =
        new NewNode(
            Clusters.nodeId("new"),
            Role.MANAGER,
            Availability.ACTIVE,
            "",
            NodeDescription.EMPTY,
            "new:1",
            Optional.of("new:2"));
    ClusterState state = read.with(self, 9, Set.of(), Clusters.at(read.backup().clusterMillis()));

    Service web = state.serviceNamed("web").orElseThrow();
    assertThat(state.tasksOf(web.id()))
        .map(Task::state)
        .containsExactly(TaskState.RUNNING, TaskState.RUNNING, TaskState.RUNNING);
    assertThat(state.networks().stream().map(Network::name)).contains("app", "ingress");
    assertThat(state.secrets().stream().map(secret -> secret.spec().data().orElseThrow()))
        .containsExactly(Payload.of("s3cret".getBytes(UTF_8)));
    assertThat(state.configs().stream().map(Config::name)).containsExactly("page");
    assertThat(state.nodes().stream().filter(NodeStanding::isAwaited)).hasSize(3);
    assertThat(state.cluster().orElseThrow().bookkeeping().signerKeyPem()).contains("PRIVATE KEY");
  }
}
