package dev.waggle.manager.adapter.gate.http;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.time.Duration;

/**
 * Limits on the resources that a client can make the gate hold. A client of the cluster port is
 * unauthenticated until it has presented a certificate of the swarm.
 *
 * @param connections open connections per listener, not counting managers and unauthenticated ones
 * @param connectionsPerNode open connections of one node on the cluster port
 * @param unauthenticated open unauthenticated connections
 * @param unauthenticatedPerAddress open unauthenticated connections from one address
 * @param headTimeout the timeout for a request's head, a TLS handshake, and an unauthenticated body
 * @param maxBody bytes of one request body that goes to the server or the leader
 * @param bodyTimeout the timeout from such a request's head to its body's last byte
 * @param bodiesInFlight bytes of all such bodies that await an answer, except small and
 *     unauthenticated ones. Workers and administrators' sessions each have a separate budget of
 *     this size, of which one sender may use half
 * @param leaderWait how long after the loss of a leader requests wait for the next
 * @param linger how long the rest of a refused request is read and discarded
 * @param unauthenticatedTimeout how long an unauthenticated connection may stay open
 */
public record GateLimits(
    int connections,
    int connectionsPerNode,
    int unauthenticated,
    int unauthenticatedPerAddress,
    Duration headTimeout,
    long maxBody,
    Duration bodyTimeout,
    long bodiesInFlight,
    Duration leaderWait,
    Duration linger,
    Duration unauthenticatedTimeout) {

  /**
   * Authenticated bodies up to this size, such as heartbeats and most reports, do not count against
   * a budget. The connection limit bounds their memory.
   */
  public static final long SMALL_BODY = 16 * 1024;

  /** Bytes of one unauthenticated body: enough for a join request with a node description. */
  public static final long UNAUTHENTICATED_BODY = 64 * 1024;

  /** Bytes of all unauthenticated bodies that await an answer. */
  public static final long UNAUTHENTICATED_BODIES = 1 << 20;

  /** Bytes of one body of a console viewer or operator. They send a few fields, never a spec. */
  public static final long VIEWERS_BODY = 256 * 1024;

  /** Bytes of all their bodies that await an answer. One session may use a quarter. */
  public static final long VIEWERS_BODIES = 4 << 20;

  /** The limits for a node that has the JVM's heap to itself. */
  public static final GateLimits DEFAULTS = forHeap(Runtime.getRuntime().maxMemory());

  /** Scales the limits to the heap: a body takes several times its size until it is answered. */
  public static GateLimits forHeap(long heapBytes) {
    return new GateLimits(
        connections(heapBytes),
        200,
        200,
        100,
        Duration.ofSeconds(10),
        8L << 20,
        Duration.ofSeconds(60),
        Math.clamp(heapBytes / 16, 8L << 20, 32L << 20),
        Duration.ofSeconds(5),
        Duration.ofSeconds(2),
        Duration.ofSeconds(60));
  }

  /** Each node holds two or three connections to the leader, each under 50 KB of heap. */
  static int connections(long heapBytes) {
    return Math.toIntExact(Math.max(2_000, heapBytes / (128 << 10)));
  }

  /** How long a request waits for a manager that is starting: 20 s, as dockerd does. */
  public Duration startWait() {
    return leaderWait.multipliedBy(4);
  }

  /** Reads at most 256 KB at once, which bounds what a connection buffers for a stalled peer. */
  public static RecvByteBufAllocator readSizes() {
    return new AdaptiveRecvByteBufAllocator(512, 4096, 64 * 1024).maxMessagesPerRead(4);
  }

  /** Reads one TLS record at a time, to bound the buffers of unauthenticated clients. */
  public static RecvByteBufAllocator clusterReadSizes() {
    return new AdaptiveRecvByteBufAllocator(512, 2048, 16 * 1024).maxMessagesPerRead(1);
  }
}
