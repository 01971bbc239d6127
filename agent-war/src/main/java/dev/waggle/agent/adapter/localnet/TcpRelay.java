package dev.waggle.agent.adapter.localnet;

import dev.waggle.agent.core.localnet.Forwarding.Target;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection to a task. Until a task accepts, nothing is read from the client, so
 * another task can be tried without loss.
 */
final class TcpRelay implements SelectorHandler {
  /** The connect timeout for one task, after which the next is tried. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /** How long a client waits for a task that is starting, or does not listen yet. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int BUFFER_BYTES = 16 << 10;

  private final Selector selector;
  private final SocketChannel client;
  private final RoundRobin tasks;
  private final ClientLimit limit;
  private final Direction request = new Direction();
  private final Direction response = new Direction();
  private final Set<Target> tried = new HashSet<>();
  private final long startNanos = System.nanoTime();
  private long attemptNanos;
  private @Nullable SocketChannel task;

  TcpRelay(Selector selector, SocketChannel client, RoundRobin tasks, ClientLimit limit) {
    this.selector = selector;
    this.client = client;
    this.tasks = tasks;
    this.limit = limit;
  }

  void begin() {
    try {
      register(client, 0);
      if (limit.tryAdmit(this, client.socket().getInetAddress())) {
        tryNext();
      } else {
        close();
      }
    } catch (IOException _) {
      close();
    }
  }

  @Override
  public void onReady(SelectionKey key) {
    SocketChannel to = Objects.requireNonNull(task);
    try {
      if (to.finishConnect()) {
        relay(to);
      }
    } catch (IOException _) {
      tryNext();
    }
  }

  @Override
  public void tick(long now) {
    if (task != null && task.isConnected()) {
      return;
    }
    if (now - startNanos > TIMEOUT.toNanos()) {
      close();
    } else if (task == null || now - attemptNanos > CONNECT_TIMEOUT.toNanos()) {
      tryNext();
    }
  }

  /** Resets both sides: an orderly close would make a truncated response look complete. */
  @Override
  public void close() {
    for (SocketChannel side : task == null ? List.of(client) : List.of(client, task)) {
      try {
        side.setOption(StandardSocketOptions.SO_LINGER, 0);
      } catch (IOException _) {
        // It is closed already.
      }
    }
    end();
  }

  private void end() {
    SelectorHandler.close(client);
    SelectorHandler.close(task);
    limit.release(this);
  }

  private void tryNext() {
    SelectorHandler.close(task);
    task = null;
    Optional<Target> next = tasks.next(tried);
    if (next.isPresent()) {
      connect(next.get());
    } else if (tasks.hasTasks()) {
      tried.clear();
    } else {
      close();
    }
  }

  private void connect(Target target) {
    tried.add(target);
    attemptNanos = System.nanoTime();
    try {
      SocketChannel to = SocketChannel.open();
      task = to;
      register(to, SelectionKey.OP_CONNECT);
      if (to.connect(new InetSocketAddress(target.ip(), target.port()))) {
        relay(to);
      }
    } catch (IOException _) {
      tryNext();
    }
  }

  private void register(SocketChannel side, int interest) throws IOException {
    side.setOption(StandardSocketOptions.TCP_NODELAY, true);
    side.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    side.configureBlocking(false).register(selector, interest, this);
  }

  private void relay(SocketChannel to) {
    try {
      response.move(to, client);
      request.move(client, to);
      if (request.ended && response.ended) {
        end();
      } else {
        client.register(selector, request.readOps() | response.writeOps(), this);
        to.register(selector, response.readOps() | request.writeOps(), this);
      }
    } catch (IOException _) {
      close();
    }
  }

  /** One direction of the relay. Reads only when its buffer is empty, and half-closes at EOF. */
  private static final class Direction {
    private final ByteBuffer pending = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private boolean ended;

    void move(SocketChannel from, SocketChannel to) throws IOException {
      if (readOps() != 0) {
        ended = from.read(pending.clear()) < 0;
        pending.flip();
        if (ended) {
          to.shutdownOutput();
        }
      }
      if (pending.hasRemaining()) {
        to.write(pending);
      }
    }

    int readOps() {
      return ended || pending.hasRemaining() ? 0 : SelectionKey.OP_READ;
    }

    int writeOps() {
      return pending.hasRemaining() ? SelectionKey.OP_WRITE : 0;
    }
  }
}
