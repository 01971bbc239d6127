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
 * Asks a machine's kernel for a sign of life: a TCP connect that sends no byte. Accepted or
 * refused, the machine lives; anything else, or nothing within a second, says nothing.
 */
public final class Prober {
  private static final int LIMIT_MILLIS = 1_000;

  private Prober() {}

  /**
   * For each machine, whether anything answered; blocks for a second at most.
   *
   * @param addresses host and port
   */
  public static List<Boolean> answer(List<String> addresses) {
    List<CompletableFuture<Boolean>> probes = addresses.stream().map(Prober::probe).toList();
    return probes.stream().map(CompletableFuture::join).toList();
  }

  /**
   * One probe, without a thread that waits; it blocks only to resolve a name. Fails if this machine
   * has no socket to spare, which says nothing of the other one.
   */
  public static CompletableFuture<Boolean> probe(String address) {
    int colon = address.lastIndexOf(':');
    String host = address.substring(0, Math.max(colon, 0)).replaceAll("[\\[\\]]", "");
    if (host.isEmpty()) {
      return CompletableFuture.completedFuture(false); // it would be this machine that answers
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
      socket.connect(new InetSocketAddress(host, port), answer, new Connected());
    } catch (IllegalArgumentException e) {
      answer.complete(false);
    }
    return answer
        .completeOnTimeout(false, LIMIT_MILLIS, TimeUnit.MILLISECONDS)
        .whenComplete((answered, never) -> close(socket));
  }

  private static void close(AsynchronousSocketChannel socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // It has carried nothing.
    }
  }

  private static final class Connected
      implements CompletionHandler<Void, CompletableFuture<Boolean>> {
    @Override
    public void completed(Void nothing, CompletableFuture<Boolean> answer) {
      answer.complete(true);
    }

    /**
     * Refused is an answer: the kernel's own time-out, the other cause of that exception, takes
     * longer than our limit. The message cannot tell, it is in the machine's language.
     */
    @Override
    public void failed(Throwable cause, CompletableFuture<Boolean> answer) {
      answer.complete(cause instanceof ConnectException);
    }
  }
}
