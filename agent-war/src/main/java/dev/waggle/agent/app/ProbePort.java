package dev.waggle.agent.app;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * A TCP port that is bound and not listened on: the kernel itself refuses a connect to it, which
 * proves that the machine is up even if this process hangs.
 */
final class ProbePort implements AutoCloseable {
  private final Socket bound = new Socket();

  ProbePort() {
    try {
      bound.bind(new InetSocketAddress(0));
    } catch (IOException e) {
      throw new UncheckedIOException("binding a port for probes", e);
    }
  }

  /** Returns the probe address: the advertised host with this port. */
  String address(String advertise) {
    int colon = advertise.lastIndexOf(':');
    String host = colon < 0 ? advertise : advertise.substring(0, colon);
    return host + ":" + bound.getLocalPort();
  }

  @Override
  public void close() {
    try {
      bound.close();
    } catch (IOException e) {
      throw new UncheckedIOException("closing the port for probes", e);
    }
  }
}
