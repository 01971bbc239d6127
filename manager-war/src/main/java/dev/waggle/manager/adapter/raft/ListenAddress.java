package dev.waggle.manager.adapter.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;

/** The bind address of the Raft port, derived from the advertised address. */
final class ListenAddress {
  private static final int V4_BYTES = 4;
  private static final int V6_BYTES = 16;

  private ListenAddress() {}

  /**
   * Returns the advertised address if this machine has it, otherwise the wildcard address: another
   * machine may forward connections, or this one may get the address soon.
   */
  static InetAddress bindAddress(InetAddress advertised) {
    try {
      return advertised.isLoopbackAddress() || NetworkInterface.getByInetAddress(advertised) != null
          ? advertised
          : InetAddress.getByAddress(
              new byte[advertised.getAddress().length == V4_BYTES ? V4_BYTES : V6_BYTES]);
    } catch (UnknownHostException e) {
      throw new AssertionError("an address of a wrong length", e);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the network interfaces", e);
    }
  }
}
