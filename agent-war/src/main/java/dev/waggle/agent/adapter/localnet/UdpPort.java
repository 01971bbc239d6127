package dev.waggle.agent.adapter.localnet;

import dev.waggle.agent.core.localnet.Forwarding.Target;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A published UDP port. A sender sticks to one task while that task is serving. */
final class UdpPort implements SelectorHandler {
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

  /** One buffer is shared by all ports, because a service may publish thousands. */
  private final ByteBuffer datagram;

  private final DatagramChannel channel;
  private final RoundRobin tasks;
  private final ClientLimit limit;
  private final Map<SocketAddress, Sender> senders = new HashMap<>();

  UdpPort(
      Selector selector,
      InetSocketAddress address,
      RoundRobin tasks,
      ClientLimit limit,
      ByteBuffer datagram)
      throws IOException {
    this.tasks = tasks;
    this.limit = limit;
    this.datagram = datagram;
    channel = DatagramChannel.open();
    try {
      channel.bind(address).configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public void onReady(SelectionKey key) {
    try {
      SocketAddress from = channel.receive(datagram.clear());
      if (from != null) {
        senderAt(from).ifPresent(sender -> sender.forward(key.selector()));
      }
    } catch (IOException _) {
      // The datagram is lost, as UDP allows.
    }
  }

  @Override
  public void close() {
    List.copyOf(senders.values()).forEach(Sender::close);
    SelectorHandler.close(channel);
  }

  private Optional<Sender> senderAt(SocketAddress from) throws IOException {
    Sender existing = senders.get(from);
    if (existing != null && !tasks.has(existing.target)) {
      existing.close();
    }
    Optional<Target> next = senders.containsKey(from) ? Optional.empty() : tasks.next(Set.of());
    if (next.isPresent()) {
      senders.put(from, new Sender(from, next.get()));
    }
    return Optional.ofNullable(senders.get(from));
  }

  /** One client's flow. It has its own socket to the task, so that replies map to the client. */
  private final class Sender implements SelectorHandler {
    private final SocketAddress address;
    private final Target target;
    private final DatagramChannel task;
    private long usedAt;

    Sender(SocketAddress address, Target target) throws IOException {
      this.address = address;
      this.target = target;
      this.task = DatagramChannel.open();
    }

    void forward(Selector selector) {
      try {
        if (!task.isConnected()) {
          task.connect(new InetSocketAddress(target.ip(), target.port()));
          task.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
        }
        task.write(datagram.flip());
        touch();
      } catch (IOException _) {
        close();
      }
    }

    @Override
    public void onReady(SelectionKey key) {
      try {
        if (task.receive(datagram.clear()) != null) {
          channel.send(datagram.flip(), address);
          touch();
        }
      } catch (IOException _) {
        close(); // the next datagram goes to the next task
      }
    }

    @Override
    public void tick(long now) {
      if (now - usedAt > IDLE_TIMEOUT.toNanos()) {
        close();
      }
    }

    @Override
    public void close() {
      SelectorHandler.close(task);
      senders.remove(address, this);
      limit.release(this);
    }

    private void touch() {
      usedAt = System.nanoTime();
      limit.touch(this);
    }
  }
}
