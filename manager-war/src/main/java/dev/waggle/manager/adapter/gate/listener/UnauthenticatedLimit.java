package dev.waggle.manager.adapter.gate.listener;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import dev.waggle.model.net.Ipv6;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Limits the unauthenticated connections of a TCP port, in total and for each address. A node's
 * connection counts only during its TLS handshake. Thread-safe.
 *
 * <p>At its address's limit, a new connection evicts the oldest one of that address. At the total
 * limit, it evicts the oldest one of the address that has most. A connection younger than five
 * seconds is evicted only if its address has at least two more than the new one's. Otherwise the
 * new connection is refused.
 *
 * <p>After an election all agents dial at once. The managers' addresses then get a few connections
 * beyond the total, or no follower could forward a write.
 */
final class UnauthenticatedLimit {
  /**
   * Long enough for a handshake on a busy machine, or each would be evicted before it completes.
   */
  private static final long MIN_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int MAX_MANAGERS = 16;
  private static final int EXTRA_PER_MANAGER = 16;

  /** More concurrent handshakes than this delay an event loop noticeably. */
  private static final int BURST = 16;

  private record CountedConnection(Channel channel, String address, long since) {}

  private final int maxTotal;
  private final int perAddress;
  private final List<CountedConnection> counted = new ArrayList<>();

  /** The managers' addresses, the most recently seen one last. */
  private final Set<String> managerAddresses = new LinkedHashSet<>();

  UnauthenticatedLimit(int maxTotal, int perAddress) {
    this.maxTotal = maxTotal;
    this.perAddress = perAddress;
  }

  /** Counts the connection until {@link #leave}; false if it is refused. */
  boolean enter(Channel channel, String address) {
    return enter(channel, address, System.nanoTime());
  }

  synchronized boolean enter(Channel channel, String source, long now) {
    String address = addressKey(source);
    Map<String, Long> counts =
        counted.stream().collect(groupingBy(CountedConnection::address, counting()));
    long ownCount = counts.getOrDefault(address, 0L);
    Optional<CountedConnection> victim = Optional.empty();
    if (ownCount >= perAddress) {
      victim = oldest(connection -> connection.address().equals(address));
    } else if (counted.size() >= maxTotal && !isExempt(address, ownCount + 1)) {
      counts.entrySet().removeIf(one -> isExempt(one.getKey(), one.getValue()));
      long max = counts.values().stream().max(Long::compare).orElse(0L);
      victim = oldest(connection -> counts.getOrDefault(connection.address(), 0L) == max);
    }
    if (victim.isPresent()) {
      CountedConnection connection = victim.get();
      boolean hasMore = counts.getOrDefault(connection.address(), 0L) > ownCount + 1;
      if (!hasMore && now - connection.since() < MIN_AGE_NANOS) {
        return false;
      }
      counted.remove(connection);
      connection.channel().close();
    }
    counted.add(new CountedConnection(channel, address, now));
    return true;
  }

  /** Groups IPv6 addresses by /64, because one client can use all of them. */
  private String addressKey(String source) {
    return Ipv6.isIpv6(source) && !managerAddresses.contains(source)
        ? Ipv6.parse(source).map(number -> number.shiftRight(64) + "/64").orElse(source)
        : source;
  }

  private Optional<CountedConnection> oldest(Predicate<CountedConnection> filter) {
    return counted.stream().filter(filter).findFirst();
  }

  synchronized void leave(Channel channel) {
    counted.removeIf(connection -> connection.channel() == channel);
  }

  /** Records that a manager has authenticated from this address. */
  synchronized void addManagerAddress(String address) {
    managerAddresses.remove(address);
    managerAddresses.add(address);
    if (managerAddresses.size() > MAX_MANAGERS) {
      managerAddresses.remove(managerAddresses.iterator().next());
    }
  }

  private boolean isExempt(String address, long connections) {
    return managerAddresses.contains(address) && connections <= EXTRA_PER_MANAGER;
  }

  /** Whether a handshake from this address is part of a burst, and may be queued. */
  synchronized boolean isInBurst(String address) {
    return counted.size() > BURST && !managerAddresses.contains(address);
  }
}
