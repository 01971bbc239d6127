package dev.waggle.manager.adapter.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.testing.FreePorts;
import java.io.DataInput;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.SynchronousQueue;
import javax.net.ssl.SSLContext;
import org.jgroups.Address;
import org.jgroups.blocks.cs.ReceiverAdapter;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.DefaultThreadFactory;
import org.jgroups.util.TimeScheduler3;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests managers' Raft ports on loopback, including with unauthenticated peers. */
class RaftPortTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration LONG = Duration.ofMinutes(10);

  private final DefaultThreadFactory threads = new DefaultThreadFactory("test", true);
  private final TimeScheduler3 timer =
      new TimeScheduler3(threads, 1, 4, 1000, new SynchronousQueue<>(), "run", true);
  private final List<AutoCloseable> opened = new ArrayList<>();
  private SSLContext tls;

  private final class Manager implements AutoCloseable {
    final InetSocketAddress address;
    final RaftPort port;
    final Queue<String> heard = new ConcurrentLinkedQueue<>();

    Manager(InetSocketAddress address, Duration limit) throws Exception {
      this(address, address.getAddress(), limit);
    }

    Manager(InetSocketAddress address, InetAddress inner, Duration limit) throws Exception {
      this.address = address;
      this.port =
          new RaftPort(
              new RaftPort.PortAddress(inner, address.getAddress(), address.getPort()),
              threads,
              RaftTls.sockets(tls),
              timer,
              limit,
              _ -> false);
      port.receiver(
          new ReceiverAdapter() {
            @Override
            public void receive(Address sender, DataInput in, int length) throws IOException {
              byte[] data = new byte[length];
              in.readFully(data);
              heard.add(new String(data, UTF_8));
            }
          });
      port.start();
      opened.add(this);
    }

    Manager(Duration limit) throws Exception {
      this(FreePorts.address(), limit);
    }

    void say(String text, InetSocketAddress to) throws Exception {
      byte[] data = text.getBytes(UTF_8);
      port.send(new IpAddress(to), data, 0, data.length);
    }

    @Override
    public void close() {
      port.stop();
    }
  }

  @BeforeEach
  void makeCertificates() throws Exception {
    tls = TlsRaftIT.context();
  }

  @AfterEach
  void closeAll() {
    opened.forEach(open -> Util.close(() -> close(open)));
    timer.stop();
  }

  private static void close(AutoCloseable open) {
    try {
      open.close();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.add(resource);
    return resource;
  }

  @Test
  void unauthenticated_clients_who_trickle_or_are_silent_keep_nobody_waiting() throws Exception {
    Manager a = new Manager(LONG);
    Trickle trickle = open(new Trickle(a.address));
    for (int i = 0; i < 3 * UnidentifiedPeers.MAX_PEERS; i++) {
      open(new Socket(a.address.getAddress(), a.address.getPort()));
    }
    await().atMost(TIMEOUT).until(trickle::hasSpoken);
    Manager b = new Manager(LONG);
    b.say("in", a.address);
    await().atMost(TIMEOUT).until(() -> a.heard.contains("in"));
  }

  @Test
  void the_limit_is_one_on_the_whole_however_often_an_unauthenticated_client_speaks()
      throws Exception {
    Manager a = new Manager(Duration.ofMillis(500));
    Trickle trickle = open(new Trickle(a.address));
    await().atMost(TIMEOUT).until(() -> trickle.timesCutOff() > 1);
  }

  @Test
  void a_frozen_peer_keeps_no_message_to_another_waiting() throws Exception {
    ServerSocket frozen = open(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    Manager a = new Manager(LONG);
    Manager b = new Manager(LONG);
    a.say("lost", (InetSocketAddress) frozen.getLocalSocketAddress());
    a.say("there", b.address);
    await().atMost(TIMEOUT).until(() -> b.heard.contains("there"));
  }

  @Test
  void a_frozen_peer_is_dialled_anew_after_the_limit() throws Exception {
    ServerSocket frozen = open(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    InetSocketAddress place = (InetSocketAddress) frozen.getLocalSocketAddress();
    Manager a = new Manager(Duration.ofMillis(500));
    a.say("lost", place);
    open(frozen.accept());
    frozen.setSoTimeout(50);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(SocketTimeoutException.class)
        .until(() -> {
          a.say("again", place);
          return open(frozen.accept()).isConnected();
        });
  }

  /** A network outage can hide a close, leaving a half-open connection from a's previous run. */
  @Test
  void a_line_that_brings_nothing_gives_way_to_a_new_one() throws Exception {
    Duration limit = Duration.ofSeconds(3);
    Manager before = new Manager(limit);
    InetAddress higher = InetAddress.getByAddress(new byte[] {127, 0, 0, 3});
    Manager b = new Manager(new InetSocketAddress(higher, FreePorts.inARow(1)), limit);
    before.say("before", b.address);
    await().atMost(TIMEOUT).until(() -> b.heard.contains("before"));
    InetAddress elsewhere = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
    Manager a = new Manager(before.address, elsewhere, limit);
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          a.say("again", b.address);
          b.say("answer", a.address);
          return a.heard.contains("answer");
        });
  }

  /** A closed socket still holds its TLS buffers. */
  @Test
  void an_unauthenticated_client_that_has_gone_is_not_held_until_the_limit() throws Exception {
    Manager a = new Manager(LONG);
    WeakReference<Socket> gone = greeted(a);
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          System.gc();
          return gone.get() == null;
        });
  }

  private static WeakReference<Socket> greeted(Manager by) throws Exception {
    Socket unauthenticated = new Socket();
    assertThat(by.port.runWithTimeout(unauthenticated, unauthenticated::isClosed)).isFalse();
    return new WeakReference<>(unauthenticated);
  }

  /** A sender may see the port open, but ask for its connection only after the port has closed. */
  @Test
  void nobody_is_dialled_by_a_closed_port() throws Exception {
    Manager a = new Manager(LONG);
    Manager b = new Manager(LONG);
    a.close();
    assertThatThrownBy(() -> a.port.getConnection(new IpAddress(b.address)))
        .isInstanceOf(IOException.class);
  }

  @Test
  void what_two_say_who_dial_each_other_at_once_arrives() throws Exception {
    for (int i = 0; i < 20; i++) {
      Manager a = new Manager(LONG);
      Manager b = new Manager(LONG);
      a.say("to b", b.address);
      b.say("to a", a.address);
      await().atMost(TIMEOUT).until(() -> a.heard.contains("to a") && b.heard.contains("to b"));
    }
    assertThat(opened).isNotEmpty();
  }
}
