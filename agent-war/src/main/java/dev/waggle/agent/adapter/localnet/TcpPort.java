package dev.waggle.agent.adapter.localnet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Accepts the clients of a published TCP port. */
final class TcpPort implements SelectorHandler {
  private static final int BACKLOG = 1024;

  private final ServerSocketChannel channel;
  private final SelectionKey acceptKey;
  private final RoundRobin tasks;
  private final ClientLimit limit;

  TcpPort(Selector selector, InetSocketAddress address, RoundRobin tasks, ClientLimit limit)
      throws IOException {
    this.tasks = tasks;
    this.limit = limit;
    channel = ServerSocketChannel.open();
    try {
      channel.bind(address, BACKLOG).configureBlocking(false);
      acceptKey = channel.register(selector, SelectionKey.OP_ACCEPT, this);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public void onReady(SelectionKey key) {
    try {
      SocketChannel client = channel.accept();
      if (client != null) {
        new TcpRelay(key.selector(), client, tasks, limit).begin();
      }
    } catch (IOException _) {
      acceptKey.interestOps(0); // the process has no socket left: do not spin until the next tick
    }
  }

  @Override
  public void tick(long now) {
    acceptKey.interestOps(SelectionKey.OP_ACCEPT);
  }

  @Override
  public void close() {
    SelectorHandler.close(channel);
  }
}
