package dev.waggle.manager.adapter.gate.listener;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The connections of the cluster port that have shown no certificate of the swarm, or not yet. They
 * have places of their own, and a node needs one for the moment of its handshake only. Where all
 * are taken, the address that has most gives one to an address that has fewer, and to its equals
 * one that has stood for a while. Safe for several threads.
 */
final class Strangers {
  /**
   * Time for all places' handshakes on a busy machine: else each is ended just before it is done.
   */
  private static final long UNDISTURBED_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Place(Channel channel, String address, long since) {}

  private final int inAll;
  private final int perAddress;
  private final List<Place> taken = new ArrayList<>();

  Strangers(int inAll, int perAddress) {
    this.inAll = inAll;
    this.perAddress = perAddress;
  }

  /** Gives the connection a place; false if there is none. {@link #leave} gives it back. */
  boolean enter(Channel channel, String address) {
    return enter(channel, address, System.nanoTime());
  }

  synchronized boolean enter(Channel channel, String address, long now) {
    Map<String, Long> held = taken.stream().collect(groupingBy(Place::address, counting()));
    long own = held.getOrDefault(address, 0L);
    Optional<Place> inTheWay = Optional.empty();
    if (own >= perAddress) {
      inTheWay = oldest(place -> place.address().equals(address));
    } else if (taken.size() >= inAll) {
      long most = Collections.max(held.values());
      inTheWay = oldest(place -> held.getOrDefault(place.address(), 0L) == most);
    }
    if (inTheWay.isPresent()) {
      Place place = inTheWay.get();
      boolean hasMore = held.getOrDefault(place.address(), 0L) > own + 1;
      if (!hasMore && now - place.since() < UNDISTURBED_NANOS) {
        return false;
      }
      taken.remove(place);
      place.channel().close();
    }
    taken.add(new Place(channel, address, now));
    return true;
  }

  private Optional<Place> oldest(Predicate<Place> which) {
    return taken.stream().filter(which).findFirst();
  }

  synchronized void leave(Channel channel) {
    taken.removeIf(place -> place.channel() == channel);
  }
}
