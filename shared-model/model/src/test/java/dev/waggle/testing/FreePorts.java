package dev.waggle.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Hands out ports below the ephemeral range, so that no outgoing connection takes one before it is
 * bound or while its node restarts. Each test JVM of a build has its own range.
 */
public final class FreePorts {
  private static final int RANGE = 1_250;
  private static final int FIRST = 20_000 + RANGE * (Integer.getInteger("waggle.test.jvm", 0) % 8);
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(RANGE));

  private FreePorts() {}

  /** Returns the first of {@code count} consecutive free ports. Each call moves on. */
  public static int inARow(int count) {
    for (int tried = 0; tried < RANGE; tried += count) {
      int first = FIRST + NEXT.getAndAdd(count) % RANGE;
      if (allFree(first, count)) {
        return first;
      }
    }
    throw new IllegalStateException("no " + count + " free ports in a row");
  }

  /** Returns a free port on loopback. */
  public static InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), inARow(1));
  }

  private static boolean allFree(int first, int count) {
    for (int port = first; port < first + count; port++) {
      // Probe without listening: a process being spawned briefly inherits all open sockets, and a
      // listening one would block the port.
      try (Socket probe = new Socket()) {
        probe.setReuseAddress(true);
        probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      } catch (IOException _) {
        return false;
      }
    }
    return true;
  }
}
