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
  private final Map<Socket, InetAddress> peers = new LinkedHashMap<>();

  private final Predicate<InetAddress> isManager;

  UnidentifiedPeers(Predicate<InetAddress> isManager) {
    this.isManager = isManager;
  }

  synchronized void add(Socket socket) {
    peers.put(socket, socket.getInetAddress());
    if (peers.size() > MAX_PEERS) {
      Socket victim = nextToEvict();
      remove(victim);
      Util.close(victim);
    }
  }

  private Socket nextToEvict() {
    Map<InetAddress, Long> perAddress =
        peers.values().stream()
            .collect(Collectors.groupingBy(address -> address, Collectors.counting()));
    Comparator<Map.Entry<Socket, InetAddress>> unknownFirst =
        Comparator.comparing(entry -> isManager.test(entry.getValue()));
    return peers.entrySet().stream()
        .min(unknownFirst.thenComparing(entry -> -perAddress.getOrDefault(entry.getValue(), 0L)))
        .orElseThrow()
        .getKey();
  }

  synchronized void remove(Socket socket) {
    peers.remove(socket);
  }

  @Override
  public synchronized void close() {
    peers.keySet().forEach(Util::close);
    peers.clear();
  }
}
