package dev.waggle.manager.adapter.raft;

import java.net.InetAddress;
import java.net.Socket;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jgroups.util.Util;

/**
 * Peers that have connected and not yet shown a certificate and an address. If there are too many,
 * the oldest one from the address with most of them is closed, because a manager needs only one.
 * Peers from a manager's address are closed last. Thread-safe.
 */
final class UnidentifiedPeers implements AutoCloseable {
  static final int MAX_PEERS = 32;

  /** In the order of arrival. */
  private final Map<Socket, InetAddress> present = new LinkedHashMap<>();

  private final Predicate<InetAddress> known;

  UnidentifiedPeers(Predicate<InetAddress> known) {
    this.known = known;
  }

  synchronized void enter(Socket socket) {
    present.put(socket, socket.getInetAddress());
    if (present.size() > MAX_PEERS) {
      Socket one = nextToEvict();
      leave(one);
      Util.close(one);
    }
  }

  private Socket nextToEvict() {
    Map<InetAddress, Long> perAddress =
        present.values().stream()
            .collect(Collectors.groupingBy(address -> address, Collectors.counting()));
    Comparator<Map.Entry<Socket, InetAddress>> unknownFirst =
        Comparator.comparing(entry -> known.test(entry.getValue()));
    return present.entrySet().stream()
        .min(unknownFirst.thenComparing(entry -> -perAddress.getOrDefault(entry.getValue(), 0L)))
        .orElseThrow()
        .getKey();
  }

  synchronized void leave(Socket socket) {
    present.remove(socket);
  }

  @Override
  public synchronized void close() {
    present.keySet().forEach(Util::close);
    present.clear();
  }
}
