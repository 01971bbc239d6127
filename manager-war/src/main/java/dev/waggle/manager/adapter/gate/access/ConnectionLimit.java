package dev.waggle.manager.adapter.gate.access;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The limit on a listener's open connections, in all and for each client. Thread-safe. */
public final class ConnectionLimit {
  private static final AttributeKey<@Nullable Runnable> RELEASE = AttributeKey.valueOf("release");

  private final int inAll;
  private final int perClient;
  private final Map<String, Integer> open = new HashMap<>();
  private int count;

  public ConnectionLimit(int inAll, int perClient) {
    this.inAll = inAll;
    this.perClient = perClient;
  }

  /** Counts the connection until it closes or is released. Returns false if over the limit. */
  public boolean admit(Channel channel, String client) {
    if (!enter(client)) {
      return false;
    }
    channel.attr(RELEASE).set(() -> leave(client));
    channel.closeFuture().addListener(closed -> release(channel));
    return true;
  }

  public static void release(Channel channel) {
    Runnable leave = channel.attr(RELEASE).getAndSet(null);
    if (leave != null) {
      leave.run();
    }
  }

  private synchronized boolean enter(String client) {
    int ofClient = open.getOrDefault(client, 0);
    if (count >= inAll || ofClient >= perClient) {
      return false;
    }
    count++;
    open.put(client, ofClient + 1);
    return true;
  }

  private synchronized void leave(String client) {
    count--;
    open.computeIfPresent(client, (key, n) -> n == 1 ? null : n - 1);
  }
}
