package dev.waggle.manager.adapter.agentlink;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks whether a machine is alive, by a TCP connect that sends no data. An accepted or refused
 * connection means alive. Any other error, or a timeout of one second, proves nothing.
 */
public final class Prober {
  private static final int TIMEOUT_MILLIS = 1_000;

  private Prober() {}

  /** Returns for each {@code host:port} whether it responded. Blocks for a second at most. */
  public static List<Boolean> probeAll(List<String> addresses) {
    List<CompletableFuture<Boolean>> probes = addresses.stream().map(Prober::probe).toList();
    return probes.stream().map(CompletableFuture::join).toList();
  }

  /**
   * Probes one address asynchronously; blocks only to resolve a name. The future fails if no local
   * socket can be opened, which says nothing about the remote machine.
   */
  public static CompletableFuture<Boolean> probe(String address) {
    int colon = address.lastIndexOf(':');
    String host = address.substring(0, Math.max(colon, 0)).replaceAll("[\\[\\]]", "");
    if (host.isEmpty()) {
      return CompletableFuture.completedFuture(false); // an empty host means localhost
    }
    AsynchronousSocketChannel socket;
    try {
      socket = AsynchronousSocketChannel.open();
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    try {
      int port = Integer.parseInt(address.substring(colon + 1));
      socket.connect(new InetSocketAddress(host, port), answer, new ConnectHandler());
    } catch (IllegalArgumentException _) {
      answer.complete(false);
    }
    return answer
        .completeOnTimeout(false, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> close(socket));
  }

  private static void close(AsynchronousSocketChannel socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // No data was sent, so none is lost.
    }
  }

  private static final class ConnectHandler
      implements CompletionHandler<Void, CompletableFuture<Boolean>> {
    @Override
    public void completed(Void nothing, CompletableFuture<Boolean> answer) {
      answer.complete(true);
    }

    /**
     * Treats a ConnectException as "refused", so the machine is alive. Its other cause, the
     * kernel's timeout, takes longer than ours. The message is localized and cannot be used.
     */
    @Override
    public void failed(Throwable cause, CompletableFuture<Boolean> answer) {
      answer.complete(cause instanceof ConnectException);
    }
  }
}
