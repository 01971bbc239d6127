package dev.waggle.agent.adapter.engine.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.ReleasedHost;
import dev.waggle.agent.adapter.engine.docker.api.ContainerOwners;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.network.BridgeSpec;
import dev.waggle.agent.adapter.engine.docker.network.EngineDnsClients;
import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.NameRules.QuerySource;
import dev.waggle.agent.core.names.DnsCatalog;
import dev.waggle.agent.core.names.NameView;
import dev.waggle.agent.core.names.Views;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.node.SharedSocket;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkRow;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Containers and engine networks of earlier releases go on working after an upgrade. */
class ReleasedContainersTest {
  private static final String RECORDED_DATA = "/var/lib/waggle";
  private static final List<String> OF_HOST = List.of("192.0.2.2");

  private final DesiredNetworks desired = ReleasedHost.networks();
  private final NetworkRow shop = desired.table().networks().getFirst();
  private final AnsweringEngine engine = new AnsweringEngine();
  private final EngineQueries queries = new EngineQueries(engine);

  @TempDir private Path data;

  @Test
  void a_task_of_0_1_has_no_second_nameserver_so_its_view_forwards() throws IOException {
    assertThat(viewOfWatcher("0.1").outside()).isEqualTo(OF_HOST);
  }

  @Test
  void a_task_of_0_6_asks_its_second_nameserver_itself() throws IOException {
    NameView view = viewOfWatcher("0.6");

    assertThat(view.networks()).containsExactly(shop.id());
    assertThat(view.outside()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0.1, false", "0.6, true"})
  void a_network_takes_tasks_even_if_it_is_out_of_date(String version, boolean isCurrent)
      throws IOException {
    load(version);
    EngineNetwork network =
        queries.networks().stream()
            .filter(one -> one.represents(shop.id()))
            .findAny()
            .orElseThrow();
    BridgeSpec spec = new BridgeSpec(desired, shop, NetworkMode.MESH, false);

    assertThat(spec.isUsable(network)).isTrue();
    assertThat(spec.isMetBy(network)).isEqualTo(isCurrent);
  }

  @Test
  void a_task_of_0_2_cannot_get_the_new_socket_and_is_reported() throws IOException {
    ReleasedHost host = load("0.1");
    SharedSocket socket = new SharedSocket(data, data.resolve("engine.sock"));
    Files.createDirectory(socket.directory());
    Files.createFile(socket.file());
    // The kernel marks the mount when the node's next start replaces the file.
    String mounts = host.text("mountinfo").replace("/api/sock ", "/api/sock//deleted ");
    SocketRemounter remounter = new SocketRemounter(socket, queries, showing(mounts));

    remounter.checkAll();
    remounter.checkAll();
    remounter.checkAll();

    assertThat(URLDecoder.decode(engine.targets.getFirst(), UTF_8))
        .as("the list's filter, since the container lacks " + SharedSocket.REMOUNT_DIR)
        .contains(socket.file().toString());
    assertThat(remounter.lostSocket(EngineAnswers.id(host.json("containers.json").get(0))))
        .isTrue();
  }

  private NameView viewOfWatcher(String version) throws IOException {
    load(version);
    DnsClients clients =
        new EngineDnsClients(queries, new ContainerOwners(queries)).read(Map.of("shop", shop.id()));
    DnsClients withoutOwnServers = new DnsClients(List.of(), clients.containers());
    return new Views(
            MeshPlan.of(desired),
            desired.table().services(),
            DnsCatalog.EMPTY.next(desired.table()),
            new Views.Host(Optional.of(withoutOwnServers), OF_HOST, true, Set.of()))
        .knownSenders()
        .get(new QuerySource(shop.id(), "10.77.0.29", shop.gateway()));
  }

  private ReleasedHost load(String version) throws IOException {
    ReleasedHost host = new ReleasedHost(version);
    engine.answers("GET /containers/json", 200, host.text("containers.json"));
    engine.answers("GET /networks", 200, host.text("networks.json"));
    for (JsonNode inspection : host.json("inspections.json")) {
      engine.answers(
          "GET /containers/" + EngineAnswers.id(inspection) + "/json",
          200,
          inspection.toString().replace(RECORDED_DATA, data.toString()));
    }
    return host;
  }

  private static Proc showing(String mountinfo) {
    return new Proc() {
      @Override
      public Optional<String> read(long pid, String file) {
        return Optional.of(mountinfo);
      }

      @Override
      public List<String> threads(long pid) {
        return List.of();
      }
    };
  }
}
