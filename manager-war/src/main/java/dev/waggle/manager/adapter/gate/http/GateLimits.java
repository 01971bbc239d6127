package dev.waggle.manager.adapter.gate.http;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.time.Duration;

/**
 * Upper limits on what a client can make the gate hold. A stranger is a client of the cluster port
 * that has shown no certificate of the swarm, or not yet.
 *
 * @param connections open at once, for each listener, those of strangers and other managers not
 *     counted
 * @param connectionsPerNode of these, of one node on the cluster port
 * @param strangers connections of strangers at once
 * @param strangersPerAddress of these, from one address
 * @param head from a request head's first byte to its last; also the TLS handshake, and a
 *     stranger's body
 * @param body bytes of one request body that goes to the server or the leader
 * @param bodyTime from such a request's head to its body's last byte
 * @param bodiesInFlight bytes of all such bodies that are not answered yet, small ones and
 *     strangers' not counted; workers have as many of their own, each half of them, and so have
 *     administrators' sessions
 * @param leaderWait how long after the last leader was lost requests wait for the next
 * @param linger how long the rest of a refused request is read and thrown away
 * @param strangerLife how long a connection without a certificate of the swarm may last
 */
public record GateLimits(
    int connections,
    int connectionsPerNode,
    int strangers,
    int strangersPerAddress,
    Duration head,
    long body,
    Duration bodyTime,
    long bodiesInFlight,
    Duration leaderWait,
    Duration linger,
    Duration strangerLife) {

  /**
   * Bytes of a member's body that is not counted: a heartbeat, what a node says of itself, most
   * reports. The number of connections bounds what those take.
   */
  public static final long SMALL_BODY = 16 * 1024;

  /** Bytes of one body of a stranger: a request to join, with what its node is. */
  public static final long STRANGERS_BODY = 64 * 1024;

  /** Bytes of all bodies that strangers have sent and that are not answered yet. */
  public static final long STRANGERS_BODIES = 1 << 20;

  /** Bytes of one body of a viewer or an operator, who name a few fields and never a spec. */
  public static final long VIEWERS_BODY = 256 * 1024;

  /** Bytes of all such bodies that are not answered yet. A session has a quarter. */
  public static final long VIEWERS_BODIES = 4 << 20;

  /** For a node that has the JVM's heap to itself. */
  public static final GateLimits DEFAULTS = forHeap(Runtime.getRuntime().maxMemory());

  /** Bodies take several times their size until they are answered, so that the heap bounds them. */
  public static GateLimits forHeap(long heapBytes) {
    return new GateLimits(
        connections(heapBytes),
        200,
        200,
        100,
        Duration.ofSeconds(10),
        8L << 20,
        Duration.ofSeconds(60),
        Math.max(8L << 20, Math.min(32L << 20, heapBytes / 16)),
        Duration.ofSeconds(5),
        Duration.ofSeconds(2),
        Duration.ofSeconds(60));
  }

  /** Each node of the swarm holds two or three at the leader; one takes less than 50 KB of heap. */
  static int connections(long heapBytes) {
    return Math.toIntExact(Math.max(2_000, heapBytes / (128 << 10)));
  }

  /** How long a request waits for a manager that is starting: 20 s, as dockerd does. */
  public Duration startWait() {
    return leaderWait.multipliedBy(4);
  }

  /** At most 256 KB at once: so much a connection holds while the other side takes nothing. */
  public static RecvByteBufAllocator readSizes() {
    return new AdaptiveRecvByteBufAllocator(512, 4096, 64 * 1024).maxMessagesPerRead(4);
  }

  /** On the cluster port one record of TLS at once: whoever connects can make it hold as much. */
  public static RecvByteBufAllocator clusterReadSizes() {
    return new AdaptiveRecvByteBufAllocator(512, 2048, 16 * 1024).maxMessagesPerRead(1);
  }
}
