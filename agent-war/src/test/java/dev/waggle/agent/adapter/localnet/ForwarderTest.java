package dev.waggle.agent.adapter.localnet;

import static dev.waggle.model.spec.network.PortProtocol.TCP;
import static dev.waggle.model.spec.network.PortProtocol.UDP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.localnet.Forwarding;
import dev.waggle.agent.core.localnet.Forwarding.ListenPort;
import dev.waggle.agent.core.localnet.Forwarding.Target;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.node.Threads;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ForwarderTest {
  private final Loopback net = new Loopback();
  private final int port = FreePorts.inARow(1);
  private final AtomicInteger told = new AtomicInteger();
  private final Forwarder forwarder = new Forwarder(told::incrementAndGet, 3);
  private final Forwarder mate = new Forwarder(() -> {});

  @AfterEach
  void close() {
    forwarder.close();
    mate.close();
    net.close();
  }

  private Map<ListenPort, Forwarding> to(PortProtocol protocol, int... tasks) {
    List<Target> targets = IntStream.of(tasks).mapToObj(p -> new Target(Loopback.HERE, p)).toList();
    return Map.of(
        new ListenPort(TestTasks.SWARM, protocol, Loopback.HERE, port),
        new Forwarding("web", targets, tasks.length > 0));
  }

  private ServerSocket served() throws IOException {
    ServerSocket task = net.listen(0);
    forwarder.serve(to(TCP, task.getLocalPort()));
    return task;
  }

  private void assertRefuses() {
    assertThatThrownBy(() -> net.connect(port).getInputStream().read())
        .isInstanceOf(SocketException.class);
  }

  @Test
  void a_long_answer_follows_the_end_of_the_request_though_the_task_has_left() throws Exception {
    ServerSocket task = served();
    Socket client = net.connect(port);
    Socket accepted = net.accept(task);
    forwarder.serve(to(TCP));
    assertRefuses();
    client.getOutputStream().write(1);
    client.shutdownOutput();
    assertThat(accepted.getInputStream().readAllBytes()).containsExactly(1);

    byte[] answer = new byte[16 << 20];
    new Random(1).nextBytes(answer);
    FutureTask<byte[]> read = new FutureTask<>(client.getInputStream()::readAllBytes);
    Threads.daemon("client", read).start();
    accepted.getOutputStream().write(answer);
    accepted.close();
    assertThat(Arrays.mismatch(read.get(), answer)).isEqualTo(-1);
  }

  @Test
  void a_task_that_breaks_off_resets_its_client() throws IOException {
    ServerSocket task = served();
    Socket client = net.connect(port);
    client.getOutputStream().write(1);
    Socket accepted = net.accept(task);
    assertThat(accepted.getInputStream().read()).isOne();
    accepted.setSoLinger(true, 0);
    accepted.close();
    assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketException.class);
  }

  @Test
  void tasks_take_turns_and_one_that_refuses_is_passed_over() throws IOException {
    ServerSocket one = net.listen(0);
    ServerSocket two = net.listen(0);
    forwarder.serve(to(TCP, FreePorts.inARow(1), one.getLocalPort(), two.getLocalPort()));
    net.assertForwards(port, one);
    net.assertForwards(port, two);
    net.assertForwards(port, one);
  }

  @Test
  void a_client_waits_for_a_task_that_does_not_listen_yet() throws IOException {
    int late = FreePorts.inARow(1);
    forwarder.serve(to(TCP, late));
    Socket client = net.connect(port);
    client.getOutputStream().write(1);
    client.setSoTimeout(300);
    assertThatThrownBy(() -> client.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    assertThat(net.accept(net.listen(late)).getInputStream().read()).isOne();
  }

  @Test
  void another_node_waits_quietly_and_takes_the_port_over() throws IOException {
    ServerSocket task = served();
    ServerSocket mates = net.listen(0);
    mate.serve(to(TCP, mates.getLocalPort()));
    assertThat(mate.troubles()).isEmpty();
    net.assertForwards(port, task);
    forwarder.close();
    await().ignoreExceptions().untilAsserted(() -> net.assertForwards(port, mates));
  }

  @Test
  void a_port_of_another_program_is_told_and_taken_once_it_is_free() throws IOException {
    ServerSocket program = net.listen(port);
    ServerSocket task = served();
    assertThat(forwarder.troubles())
        .singleElement()
        .asString()
        .contains(port + "/tcp of service web is used by another program");
    program.close();
    await().until(() -> told.get() > 0);
    assertThat(forwarder.troubles()).isEmpty();
    net.assertForwards(port, task);

    forwarder.serve(Map.of());
    await().ignoreExceptions().until(() -> net.listen(port).isBound());
  }

  @Test
  void connections_beyond_the_limit_are_refused_and_told() throws IOException {
    ServerSocket task = served();
    for (int client = 0; client < 3; client++) {
      net.assertForwards(port, task);
    }
    assertRefuses();
    await().until(() -> forwarder.troubles().toString().contains("at most 3 connections"));
    net.close();
    await().until(() -> forwarder.troubles().isEmpty());
  }

  @Test
  void an_address_that_has_all_connections_makes_room_for_another() throws IOException {
    ServerSocket task = served();
    for (int client = 0; client < 3; client++) {
      net.assertForwards(port, task);
    }

    try (Socket other = new Socket(Loopback.HERE, port, InetAddress.getByName("127.0.0.2"), 0)) {
      other.getOutputStream().write(9);
      assertThat(net.accept(task).getInputStream().read()).isEqualTo(9);
      assertRefuses();
    }
  }

  @Test
  void a_claim_without_a_listener_does_not_keep_the_port_closed() throws IOException {
    try (DatagramChannel claim =
        PortClaim.tryClaim(to(TCP).keySet().iterator().next()).orElseThrow()) {
      ServerSocket task = served();

      await().ignoreExceptions().untilAsserted(() -> net.assertForwards(port, task));
      assertThat(claim.isOpen()).isTrue();
    }
  }

  @Test
  void a_udp_sender_keeps_its_task_until_that_leaves() throws IOException {
    DatagramSocket one = net.udp();
    DatagramSocket two = net.udp();
    DatagramSocket client = net.udp();
    forwarder.serve(to(UDP, two.getLocalPort(), one.getLocalPort()));

    assertThat(echo(client, one)).isEqualTo(echo(client, one));
    forwarder.serve(to(UDP, two.getLocalPort()));
    SocketAddress before = echo(client, two);

    for (int other = 0; other < 3; other++) {
      echo(net.udp(), two);
    }
    assertThat(echo(client, two)).as("it had made room").isNotEqualTo(before);
  }

  /** Returns the sender as the task sees it. */
  private SocketAddress echo(DatagramSocket client, DatagramSocket task) throws IOException {
    client.send(new DatagramPacket(new byte[9000], 9000, InetAddress.getLoopbackAddress(), port));
    DatagramPacket packet = new DatagramPacket(new byte[10_000], 10_000);
    task.receive(packet);
    SocketAddress seen = packet.getSocketAddress();
    task.send(packet);
    client.receive(packet);
    assertThat(packet.getPort()).isEqualTo(port);
    assertThat(packet.getLength()).isEqualTo(9000);
    return seen;
  }
}
