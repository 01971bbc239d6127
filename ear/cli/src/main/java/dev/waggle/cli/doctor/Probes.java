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

  enum PortReply {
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

  static PortReply tcp(Optional<String> from, Endpoint to) {
    try (Socket socket = new Socket()) {
      if (from.isPresent()) {
        socket.bind(new InetSocketAddress(from.get(), 0));
      }
      socket.connect(to.address(), CONNECT_MILLIS);
      return PortReply.ACCEPTED;
    } catch (IOException e) {
      return of(e);
    }
  }

  static PortReply udp(Endpoint to) {
    return udp(new InetSocketAddress(0), to);
  }

  static PortReply udp(InetSocketAddress from, Endpoint to) {
    PortReply reply = PortReply.SILENCE;
    try (DatagramSocket socket = new DatagramSocket(from)) {
      socket.connect(to.address());
      socket.setSoTimeout(DATAGRAM_MILLIS);
      for (int sent = 0; sent < DATAGRAMS && reply == PortReply.SILENCE; sent++) {
        reply = datagram(socket);
      }
      return reply;
    } catch (IOException e) {
      return of(e);
    }
  }

  private static PortReply datagram(DatagramSocket socket) throws IOException {
    socket.send(new DatagramPacket(new byte[1], 1)); // an empty datagram would not be sent
    try {
      socket.receive(new DatagramPacket(new byte[1], 1));
      return PortReply.ACCEPTED;
    } catch (IOException e) {
      return of(e) == PortReply.NOT_SENT ? PortReply.UNREACHABLE : of(e);
    }
  }

  /** Classifies by exception type, because the system's error messages are localized. */
  private static PortReply of(IOException failure) {
    if (failure instanceof ConnectException || failure instanceof PortUnreachableException) {
      return PortReply.REFUSED;
    }
    if (failure instanceof SocketTimeoutException) {
      return PortReply.SILENCE;
    }
    if (failure instanceof UnknownHostException) {
      return PortReply.NO_SUCH_HOST;
    }
    return failure instanceof NoRouteToHostException ? PortReply.UNREACHABLE : PortReply.NOT_SENT;
  }

  /** Returns the source address of the route to {@code to}, before any NAT. Sends nothing. */
  static Optional<String> sourceTowards(Endpoint to) {
    try {
      return Routing.source(to.address().getAddress())
          .map(own -> Ipv6.canonical(own.getHostAddress()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
