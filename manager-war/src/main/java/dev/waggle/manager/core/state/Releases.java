package dev.waggle.manager.core.state;

import dev.waggle.model.id.Ids;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks recently freed addresses and VNIs, and whether all nodes have dropped them from their
 * network tables. Followers track them too, so that a new leader knows what was just freed.
 * Confined to the control thread.
 */
public final class Releases {
  private static final int MAX = 16_384;

  /** Longer than a leader needs to detect and record that a node's network table lags. */
  private static final long RECENT_MILLIS = 30_000;

  /** Oldest first. */
  private final Map<AllocatedNumber, Release> freed = new LinkedHashMap<>();

  /** By space, the lowest index whose confirmation an allocation waits for. */
  private final Map<String, Long> awaited = new HashMap<>();

  private long newestIndex;
  private long lastEventMillis;
  private long confirmedIndex = Long.MAX_VALUE;

  private record Release(long index, long millis, Optional<ServiceId> owner) {}

  public void onApplied(Applied entry) {
    ClusterState state = entry.state();
    for (ClusterEvent event : entry.events()) {
      lastEventMillis = state.clusterMillis();
      if (event.before().isPresent()
          && !AllocatedNumber.isUnchanged(event.before(), event.after())) {
        StoredObject former = event.before().get();
        AllocatedNumber.of(former).stream()
            .filter(held -> !state.allocations().isHeld(held.space(), held.number()))
            .flatMap(held -> routable(held).stream())
            .forEach(held -> add(held, new Release(event.index(), lastEventMillis, owner(former))));
      }
    }
  }

  /** Keeps only VNIs and addresses, standalone ones too: only their reuse can misroute traffic. */
  private static Optional<AllocatedNumber> routable(AllocatedNumber held) {
    String space = held.space().replace(AllocatedNumber.STANDALONE_SUFFIX, "");
    return space.equals(AllocatedNumber.VNIS) || Ids.isWellFormed(space)
        ? Optional.of(new AllocatedNumber(space, held.number()))
        : Optional.empty();
  }

  private static Optional<ServiceId> owner(StoredObject holder) {
    if (holder instanceof Service service) {
      return Optional.of(service.id());
    }
    return holder instanceof Task task ? task.serviceId() : Optional.empty();
  }

  private void add(AllocatedNumber held, Release release) {
    freed.remove(held);
    freed.put(held, release);
    newestIndex = release.index();
    if (freed.size() > MAX) {
      freed.remove(freed.keySet().iterator().next());
    }
  }

  /** Forgets all releases after a snapshot, whose indexes may be those of another log. */
  public void onRestored() {
    freed.clear();
    newestIndex = 0;
  }

  /** Returns the log index that a new leader may assume all responsive nodes to have applied. */
  public long assumedIndex(ClusterState state) {
    return freed.values().stream()
        .filter(release -> release.millis() > lastEventMillis - RECENT_MILLIS)
        .mapToLong(release -> release.index() - 1)
        .min()
        .orElse(state.appliedIndex());
  }

  public boolean hasAnyAfter(long index) {
    return index < newestIndex;
  }

  public Stream<AllocatedNumber> freedAfter(long index) {
    return !hasAnyAfter(index)
        ? Stream.empty()
        : freed.entrySet().stream()
            .filter(one -> one.getValue().index() > index)
            .map(Map.Entry::getKey);
  }

  /** Records that all responsive nodes have applied the network table up to this log index. */
  public void confirmUpTo(long index) {
    confirmedIndex = index;
  }

  /** Whether a responsive node's network table may still contain the freed number. */
  public boolean isUnconfirmed(AllocatedNumber number) {
    Release release = freed.get(number);
    return release != null && release.index() > confirmedIndex;
  }

  /** The service that had the address last; empty if that is not known. */
  public Optional<ServiceId> ownerOf(AllocatedNumber number) {
    return Optional.ofNullable(freed.get(number)).flatMap(Release::owner);
  }

  /** Requests a round for when the release is confirmed, because the number is needed. */
  public void await(AllocatedNumber number) {
    Release release = freed.get(number);
    if (release != null && release.index() > confirmedIndex) {
      awaited.merge(number.space(), release.index(), Math::min);
    }
  }

  public boolean isAwaited() {
    return !awaited.isEmpty();
  }

  public boolean wantsRound() {
    return awaited.values().stream().anyMatch(index -> index <= confirmedIndex);
  }

  /** Removes and returns the spaces in which an awaited release is now confirmed. */
  public Set<String> takeConfirmed() {
    Set<String> spaces = new HashSet<>(awaited.keySet());
    awaited.values().removeIf(index -> index <= confirmedIndex);
    spaces.removeAll(awaited.keySet());
    return spaces;
  }
}
