package dev.waggle.manager.app.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.NativeCiphers;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.membership.backup.RestoredState;
import dev.waggle.manager.core.membership.cluster.NewNode;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.net.Lease;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RemoteClient;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.task.TaskState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every later version restores these files, which {@code waggle backup} wrote. Never replace one:
 * add another for a new format, and for each released version.
 */
class KeptBackupsTest {
  private static final String RELEASED = "released data";

  /** One manager, two workers, and a service on an overlay. */
  @Test
  @ExtendWith(NativeCiphers.Without.class)
  void format_1_is_restored() throws IOException {
    ClusterState state = restored("format-1.backup", "a backup of format 1");

    Service web = state.serviceNamed("web").orElseThrow();
    assertThat(state.tasksOf(web.id()))
        .map(Task::state)
        .containsExactly(TaskState.RUNNING, TaskState.RUNNING, TaskState.RUNNING);
    assertThat(state.networks().stream().map(Network::name)).contains("app", "ingress");
    assertThat(state.secrets().stream().map(secret -> secret.spec().data().orElseThrow()))
        .containsExactly(Payload.of("s3cret".getBytes(UTF_8)));
    assertThat(state.configs().stream().map(Config::name)).containsExactly("page");
    assertThat(state.nodes().stream().filter(NodeConditions::mustRejoin)).hasSize(3);
    assertThat(state.cluster().orElseThrow().bookkeeping().signerKeyPem()).contains("PRIVATE KEY");
  }

  /** Three managers, upgraded from 0.1. {@code ReleasedDataIT} has their data directories. */
  @Test
  void the_backup_of_0_2_is_restored() throws IOException {
    ClusterState state = restored("268f6a9.backup", RELEASED);

    assertThat(state.cluster().orElseThrow().bookkeeping().format()).isEqualTo(3);
    assertThat(state.services().stream().map(Service::name))
        .containsExactlyInAnyOrder("hello", "web", "all", "job", "never", "ported", "usespage");
    assertThat(state.tasksOf(state.serviceNamed("hello").orElseThrow().id()))
        .filteredOn(task -> task.state() == TaskState.RUNNING)
        .hasSize(10);
    assertThat(state.networks().stream().map(Network::name))
        .contains("ingress", "shop", "payments");
    assertThat(state.secrets().stream().map(Secret::name)).containsExactly("pw");
    assertThat(state.configs().stream().filter(config -> config.name().equals("page")))
        .map(config -> config.spec().data().orElseThrow())
        .contains(Payload.of("three".getBytes(UTF_8)));
    assertThat(state.cluster().orElseThrow().bookkeeping().clients())
        .map(RemoteClient::name)
        .containsExactlyInAnyOrder("laptop", "gone");
    assertThat(state.nodes().stream().filter(NodeConditions::mustRejoin)).hasSize(3);
  }

  /** One manager with an enlarged ingress and three standalone containers. */
  @Test
  void a_state_of_format_4_is_restored() throws IOException {
    ClusterState state = restored("268f6a9-format-4.backup", RELEASED);

    assertThat(state.cluster().orElseThrow().bookkeeping().format()).isEqualTo(4);
    assertThat(state.allocations().ingressNetworks().map(Network::name))
        .containsExactly("ingress", "ingress-2");
    assertThat(state.nodes().stream().flatMap(node -> node.bookkeeping().network().stream()))
        .flatMap(NodeNetwork::leases)
        .map(Lease::ip)
        .containsExactlyInAnyOrder("10.77.0.200", "10.77.0.5", "10.77.0.6");
    assertThat(state.secrets().stream().map(secret -> secret.spec().data().orElseThrow()))
        .containsExactly(Payload.of("geheim\n".getBytes(UTF_8)));
  }

  /** The swarm of 0.2 after its upgrade, with a stack, policies and an IPv6 overlay. */
  @Test
  void the_backup_of_0_3_is_restored() throws IOException {
    ClusterState state = restored("1ff6247.backup", RELEASED);

    assertThat(state.cluster().orElseThrow().bookkeeping().format()).isEqualTo(5);
    assertThat(state.services().stream()).hasSize(9);
    assertThat(StackReport.history(new Stack(state, "store")))
        .map(row -> row.number() + " " + row.state().apiName())
        .containsExactly("2 converged", "1 converged");
    assertThat(state.serviceNamed("store_api").orElseThrow().spec().labelsOrEmpty())
        .containsEntry("dev.waggle.autoscale", "2-4");
    assertThat(state.serviceNamed("store_report").orElseThrow().spec().labelsOrEmpty())
        .containsEntry("dev.waggle.cron", "15 3 29 2 *");
    assertThat(state.secretNamed("store_key").orElseThrow().spec().data())
        .contains(Payload.of("two".getBytes(UTF_8)));
    assertThat(state.networks().stream().map(Network::name)).contains("six");
  }

  /** The swarm of 0.3 after its upgrade, with a stack under the rules 2, and a pin. */
  @Test
  void the_backup_of_0_4_is_restored() throws IOException {
    ClusterState state = restored("2d70465.backup", RELEASED);

    assertThat(state.cluster().orElseThrow().bookkeeping().format()).isEqualTo(6);
    assertThat(state.services().stream()).hasSize(12);
    Stack desk = new Stack(state, "desk");
    assertThat(desk.revisions()).hasSize(2);
    assertThat(desk.memory().rules()).isEqualTo(2);
    assertThat(state.serviceNamed("desk_db").orElseThrow().spec().labelsOrEmpty())
        .containsEntry("dev.waggle.own-names", "db")
        .containsEntry("dev.waggle.volumes.anonymous", "shared");
    assertThat(state.serviceNamed("desk_sweep").orElseThrow().spec().labelsOrEmpty())
        .containsEntry("dev.waggle.timeout", "30m");
    assertThat(state.nodes().stream())
        .filteredOn(node -> node.spec().labelsOrEmpty().containsKey("dev.waggle.volume.desk_rows"))
        .map(Node::hostname)
        .containsExactly("waggle-2");
    assertThat(state.configs().stream().filter(config -> config.name().startsWith("desk_")))
        .map(config -> DirectoryArchive.unpack(config.spec().data().orElseThrow()).orElseThrow())
        .map(directory -> directory.entries().get("app.conf").text())
        .containsExactlyInAnyOrder("one\n", "two\n");
  }

  /** The swarm of 0.4 after its upgrade, with a stopped service, new labels and encryption. */
  @Test
  void the_backup_of_0_5_is_restored() throws IOException {
    ClusterState state = restored("e96d416.backup", RELEASED);

    assertThat(state.cluster().orElseThrow().bookkeeping().format()).isEqualTo(6);
    assertThat(state.services().stream()).hasSize(14);
    assertThat(new Stack(state, "till").revisions()).hasSize(2);
    assertThat(state.serviceNamed("till_members").orElseThrow().spec().labelsOrEmpty())
        .containsEntry("dev.waggle.max-unavailable", "1");
    ServiceSpec web = state.serviceNamed("till_web").orElseThrow().spec();
    assertThat(web.labelsOrEmpty())
        .containsEntry("dev.waggle.site.check", "/health")
        .containsEntry("dev.waggle.site.grace", "2m");
    assertThat(Stopped.is(web)).isTrue();
    assertThat(Stopped.start(web).replicas()).isEqualTo(2);
    assertThat(state.cluster().orElseThrow().spec().labelsOrEmpty())
        .containsEntry("dev.waggle.encrypt", "on");
  }

  /** The swarm of 0.5 after its upgrade, with a stack's key, a verified job and kept logs. */
  @Test
  void the_backup_of_0_6_is_restored() throws IOException {
    ClusterState state = restored("7423cb7.backup", RELEASED);

    assertThat(state.cluster().orElseThrow().bookkeeping().format()).isEqualTo(6);
    assertThat(state.services().stream()).hasSize(16);
    assertThat(new Stack(state, "books").revisions()).hasSize(2);
    assertThat(state.serviceNamed("books_save").orElseThrow().spec().labelsOrEmpty())
        .containsEntry("dev.waggle.cron.verify", "0 1 29 2 *");
    assertThat(state.cluster().orElseThrow().bookkeeping().clients())
        .filteredOn(client -> client.stack().equals(Optional.of("books")))
        .map(RemoteClient::name)
        .containsExactly("books-ci");
    assertThat(state.cluster().orElseThrow().spec().labelsOrEmpty())
        .containsKeys("dev.waggle.logs-max-age", "dev.waggle.logs-max-size");
  }

  /** One manager. A new swarm of 0.6 has format 2 until it uses a later feature. */
  @Test
  void a_swarm_that_0_6_has_created_is_restored() throws IOException {
    ClusterState state = restored("7423cb7-created.backup", RELEASED);

    assertThat(state.cluster().orElseThrow().bookkeeping().format()).isEqualTo(2);
    assertThat(state.services().stream().map(Service::name))
        .containsExactlyInAnyOrder("web", "watcher");
    assertThat(state.networks().stream().map(Network::name)).contains("ingress", "shop");
    assertThat(state.secretNamed("pw").orElseThrow().spec().data())
        .contains(Payload.of("geheim\n".getBytes(UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "268f6a9",
        "268f6a9-format-4",
        "1ff6247",
        "2d70465",
        "e96d416",
        "7423cb7",
        "7423cb7-created"
      })
  void the_restored_leader_converts_the_state_and_loses_nothing(String version) throws IOException {
    ClusterState stored = read(version + ".backup", RELEASED).backup();
    NetworkedSwarm swarm = new NetworkedSwarm();

    swarm.restore(stored);

    ClusterState state = swarm.state();
    assertThat(state.cluster().orElseThrow().bookkeeping().format()).isEqualTo(Cluster.FORMAT);
    assertThat(state.services().stream().map(Service::spec))
        .containsExactlyElementsOf(stored.services().stream().map(Service::spec).toList());
    assertThat(state.stackRevisions().stream())
        .hasSize(stored.stackRevisions().size())
        .allMatch(revision -> revision.memory().flatMap(StackMemory::dropped).isPresent());
  }

  private static RestoredState read(String name, String passphrase) throws IOException {
    try (InputStream file = KeptBackupsTest.class.getResourceAsStream(name)) {
      return Backups.read(ByteBuffer.wrap(file.readAllBytes()), passphrase);
    }
  }

  /** Restores the backup as a new machine would. */
  private static ClusterState restored(String name, String passphrase) throws IOException {
    RestoredState read = read(name, passphrase);
    NewNode self =
        new NewNode(
            Clusters.nodeId("new"),
            Role.MANAGER,
            Availability.ACTIVE,
            "",
            NodeDescription.EMPTY,
            "new:1",
            Optional.of("new:2"));
    return read.withManager(self, 9, Set.of(), Clusters.at(read.backup().clusterMillis()));
  }
}
