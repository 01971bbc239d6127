package dev.waggle.cli.doctor;

import dev.waggle.model.net.Ipv6;
import dev.waggle.node.host.Routing;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Optional;

/** Probes another machine's ports with a TCP connect or a one-byte datagram. */
final class Probes {
  /** Long enough for two lost SYNs. */
  private static final int CONNECT_MILLIS = 3_500;

  /** Over a second, because a kernel sends each address only one ICMP error a second. */
  private static final int DATAGRAM_MILLIS = 1_100;

  private static final int DATAGRAMS = 3;

  enum Echo {
    ACCEPTED,
    /** Nothing listens on the port, or a plain REJECT rule matched. */
    REFUSED,
    /** No route, no answer to ARP, or a firewall's {@code admin-prohibited}. */
    UNREACHABLE,
    SILENCE,
    NO_SUCH_HOST,
    /** This machine could not send the probe. */
    NOT_SENT;

    boolean isAnswer() {
      return this == ACCEPTED || this == REFUSED;
    }
  }

  private Probes() {}

  static Echo tcp(Optional<String> from, Endpoint to) {
    try (Socket socket = new Socket()) {
      if (from.isPresent()) {
        socket.bind(new InetSocketAddress(from.get(), 0));
      }
      socket.connect(to.address(), CONNECT_MILLIS);
      return Echo.ACCEPTED;
    } catch (IOException e) {
      return of(e);
    }
  }

  static Echo udp(Endpoint to) {
    return udp(new InetSocketAddress(0), to);
  }

  static Echo udp(InetSocketAddress from, Endpoint to) {
    Echo echo = Echo.SILENCE;
    try (DatagramSocket socket = new DatagramSocket(from)) {
      socket.connect(to.address());
      socket.setSoTimeout(DATAGRAM_MILLIS);
      for (int sent = 0; sent < DATAGRAMS && echo == Echo.SILENCE; sent++) {
        echo = datagram(socket);
      }
      return echo;
    } catch (IOException e) {
      return of(e);
    }
  }

  private static Echo datagram(DatagramSocket socket) throws IOException {
    socket.send(new DatagramPacket(new byte[1], 1)); // an empty datagram would not be sent
    try {
      socket.receive(new DatagramPacket(new byte[1], 1));
      return Echo.ACCEPTED;
    } catch (IOException e) {
      return of(e) == Echo.NOT_SENT ? Echo.UNREACHABLE : of(e);
    }
  }

  /** Classifies by exception type, because the system's error messages are localized. */
  private static Echo of(IOException failure) {
    if (failure instanceof ConnectException || failure instanceof PortUnreachableException) {
      return Echo.REFUSED;
    }
    if (failure instanceof SocketTimeoutException) {
      return Echo.SILENCE;
    }
    if (failure instanceof UnknownHostException) {
      return Echo.NO_SUCH_HOST;
    }
    return failure instanceof NoRouteToHostException ? Echo.UNREACHABLE : Echo.NOT_SENT;
  }

  /** Returns the source address of the route to {@code to}, before any NAT. Sends nothing. */
  static Optional<String> sourceTowards(Endpoint to) {
    try {
      return Routing.source(to.address().getAddress())
          .map(own -> Ipv6.canonical(own.getHostAddress()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
