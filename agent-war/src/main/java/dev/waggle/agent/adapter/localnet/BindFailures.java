package dev.waggle.agent.adapter.localnet;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.Objects;

/**
 * Detects "address in use". Java has one exception for all bind errors, with a localized message.
 * So the message is compared with that of a bind that is known to conflict.
 */
final class BindFailures {

  private BindFailures() {}

  static boolean isInUse(IOException failure) {
    try (DatagramChannel first = DatagramChannel.open();
        DatagramChannel second = DatagramChannel.open()) {
      first.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      second.bind(first.getLocalAddress());
      return false;
    } catch (IOException inUse) {
      return failure instanceof BindException
          && Objects.equals(failure.getMessage(), inUse.getMessage());
    }
  }
}
