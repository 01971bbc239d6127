package dev.waggle.manager.adapter.gate.access;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The limit on a listener's open connections, in all and for each client. Thread-safe. */
public final class ConnectionLimit {
  private static final AttributeKey<@Nullable Runnable> RELEASE = AttributeKey.valueOf("release");

  private final int maxTotal;
  private final int maxPerClient;
  private final Map<String, Integer> countByClient = new HashMap<>();
  private int count;

  public ConnectionLimit(int maxTotal, int maxPerClient) {
    this.maxTotal = maxTotal;
    this.maxPerClient = maxPerClient;
  }

  /** Counts the connection until it closes or is released. Returns false if over the limit. */
  public boolean admit(Channel channel, String client) {
    if (!enter(client)) {
      return false;
    }
    channel.attr(RELEASE).set(() -> leave(client));
    channel.closeFuture().addListener(_ -> release(channel));
    return true;
  }

  public static void release(Channel channel) {
    Runnable leave = channel.attr(RELEASE).getAndSet(null);
    if (leave != null) {
      leave.run();
    }
  }

  private synchronized boolean enter(String client) {
    int clientCount = countByClient.getOrDefault(client, 0);
    if (count >= maxTotal || clientCount >= maxPerClient) {
      return false;
    }
    count++;
    countByClient.put(client, clientCount + 1);
    return true;
  }

  private synchronized void leave(String client) {
    count--;
    countByClient.computeIfPresent(client, (_, n) -> n == 1 ? null : n - 1);
  }
}
