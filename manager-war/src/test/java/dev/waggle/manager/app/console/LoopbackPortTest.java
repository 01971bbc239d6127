package dev.waggle.manager.app.console;

import static dev.waggle.model.object.ConsoleRole.ADMINISTRATOR;
import static dev.waggle.model.object.ConsoleRole.VIEWER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.Headers;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the defences against a local user who binds the console's HTTP port while it is free. */
@Timeout(60)
class LoopbackPortTest {
  private static final String ADMINISTRATORS = "/waggle/v1/console/sessions";
  private static final String VIEWERS = "/waggle/v1/history";

  @TempDir private Path dir;
  private final int cluster = FreePorts.inARow(8);
  private ConsoleManager manager;

  private void start(ClusterState state) throws IOException {
    manager =
        new ConsoleManager(
            state,
            new ConsoleOptions(Optional.empty(), Optional.empty()),
            dir,
            TestNode.LONG_TIMEOUTS);
    TestNode.await(
        manager.node.gate.openCluster(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster)));
  }

  @BeforeEach
  void start() throws IOException {
    start(Clusters.clusterWith(Clusters.cluster(), Clusters.node("leader")));
  }

  @AfterEach
  void close() throws IOException {
    manager.close();
  }

  /** Returns this machine's loopback addresses that browsers try for *.localhost. */
  private static List<InetAddress> loopbacks() throws IOException {
    List<InetAddress> found = new ArrayList<>();
    for (String literal : List.of("127.0.0.1", "::1")) {
      InetAddress address = InetAddress.getByName(literal);
      if (NetworkInterface.getByInetAddress(address) != null) {
        found.add(address);
      }
    }
    return found;
  }

  @Test
  void each_link_has_an_origin_of_its_own() {
    assertThat(Stream.generate(() -> manager.link(VIEWER)).limit(20))
        .extracting(grant -> URI.create(grant.link()).getHost())
        .doesNotHaveDuplicates()
        .allMatch(host -> host.endsWith(".localhost"));
  }

  @Test
  void it_holds_the_port_on_every_address_that_such_a_name_has() throws IOException {
    ConsoleManager.Browser anna = manager.signIn(VIEWER);

    for (InetAddress address : loopbacks()) {
      assertThatThrownBy(() -> new ServerSocket(cluster + 5, 1, address).close())
          .isInstanceOf(IOException.class);
      try (Wire wire = Wire.tcp(new InetSocketAddress(address, cluster + 5))) {
        assertThat(wire.get(VIEWERS, anna.with()).status()).isEqualTo(200);
      }
    }
  }

  @Test
  void a_port_that_is_taken_on_one_address_is_passed_over_and_left_free_on_the_other()
      throws IOException {
    List<InetAddress> addresses = loopbacks();
    try (ServerSocket taken = new ServerSocket(cluster + 5, 1, addresses.getLast())) {
      assertThat(URI.create(manager.link(VIEWER).link())).hasPort(taken.getLocalPort() + 1);
    }
    new ServerSocket(cluster + 5, 1, addresses.getFirst()).close();
  }

  @Test
  void the_port_is_saved_as_soon_as_its_file_can_be_written() throws IOException {
    Path file = dir.resolve(ConsolePort.FILE);
    Path obstacle = Files.createDirectories(file.resolve("obstacle"));
    manager.link(VIEWER);
    Files.delete(obstacle);
    Files.delete(file);

    manager.port.poll();

    assertThat(file).hasContent(cluster + " " + (cluster + 5));
  }

  @Test
  void a_page_only_views_once_its_port_has_been_free_and_a_program_keeps_its_role()
      throws IOException {
    ConsoleManager.Browser page = manager.signIn(ADMINISTRATOR, true);
    ConsoleManager.Browser program = manager.signIn(ADMINISTRATOR);
    assertThat(manager.get(ADMINISTRATORS, page.with()).status()).isEqualTo(200);
    assertThat(manager.get(VIEWERS, page.with()).header(Headers.VIEW_ONLY)).isEmpty();

    manager.close();
    start(manager.state);

    assertThat(manager.get(ADMINISTRATORS, page.with()).status()).isEqualTo(403);
    assertThat(manager.get(ADMINISTRATORS, page.with()).text()).contains("waggle console");
    assertThat(manager.get(VIEWERS, page.with()).text()).contains("anna viewer");
    assertThat(manager.get(VIEWERS, page.with()).header(Headers.VIEW_ONLY)).isEqualTo("true");
    String untied = page.key().replaceFirst("\\..*", "");
    assertThat(manager.get(VIEWERS, page.cookie(), untied).status()).isEqualTo(401);
    assertThat(manager.get(ADMINISTRATORS, program.with()).status()).isEqualTo(200);
  }
}
