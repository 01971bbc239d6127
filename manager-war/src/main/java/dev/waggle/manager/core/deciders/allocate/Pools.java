package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.network.PortProtocol;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The number pools of one round. Numbers freed in the same round are excluded: the transaction may
 * be split between the change that takes a number and the change that frees it.
 */
final class Pools {
  static final long FIRST_PORT = 30_000;
  static final long LAST_PORT = 32_767;
  private static final long LAST_VNI = (1 << 24) - 1;
  private static final long FIRST_VNI = 4_096;
  private static final long LAST_NODE = 65_534;

  /** Limits the slices (per-node address blocks) of a /24 or smaller: a quarter of a /24. */
  private static final int MAX_SMALL_SLICES = 8;

  private static final int SMALL_PREFIX = 24;

  /** Prefix length of the smallest range with room for both a slice and tasks. */
  private static final int MAX_SLICED_PREFIX = 27;

  private final Draft draft;
  private final Quarantine quarantine;
  private final Map<String, NumberPool> pools = new HashMap<>();

  Pools(Draft draft, Quarantine quarantine) {
    this.draft = draft;
    this.quarantine = quarantine;
  }

  NumberPool ports(PortProtocol protocol) {
    return roundRobinPool(AllocatedNumber.ports(protocol), FIRST_PORT, LAST_PORT);
  }

  /** Returns the first ingress network with an address for the service, or else the first. */
  Optional<Overlay> ingress(Optional<ServiceId> service) {
    List<Overlay> all = draft.state().allocations().ingressOverlays();
    return Stream.concat(
            all.stream().filter(one -> addresses(one).hasNext()),
            all.stream().filter(one -> service.filter(addresses(one)::hasNext).isPresent()))
        .findFirst()
        .or(() -> all.stream().findFirst());
  }

  NumberPool vnis() {
    return roundRobinPool(AllocatedNumber.VNIS, FIRST_VNI, LAST_VNI);
  }

  NumberPool nodeNumbers() {
    return roundRobinPool(AllocatedNumber.NODE_NUMBERS, 1, LAST_NODE);
  }

  /**
   * Returns the network's address pool. The upper half of an attachable network is used late,
   * because new nodes need slices there. Additional subnets come last.
   */
  NumberPool addresses(Overlay overlay) {
    return pools.computeIfAbsent(
        AllocatedNumber.addresses(overlay.id()), space -> addresses(overlay, space));
  }

  private NumberPool addresses(Overlay overlay, String space) {
    Set<Long> reserved = overlay.pools().reserved();
    Subnet range = overlay.range();
    long upper = overlay.network().spec().isAttachable() ? middle(range) : range.last() + 1;
    LongPredicate isFree =
        address ->
            !reserved.contains(address)
                && isUnused(overlay, address)
                && isFree(AllocatedNumber.slices(overlay.id()), slice(overlay, address).first());
    LongStream rest =
        overlay.pools().ipv4().stream()
            .skip(1)
            .map(pool -> LongStream.rangeClosed(pool.range().first(), pool.range().last()))
            .reduce(LongStream.rangeClosed(upper, range.last()), LongStream::concat);
    return new NumberPool(space, roundRobin(space, range.first(), upper - 1), isFree, quarantine)
        .withFallback(new NumberPool(space, rest, isFree, quarantine));
  }

  /**
   * Takes a slice whose addresses are all unused, since the engine may assign any of them. The top
   * of the range comes last, because users choose their static addresses there.
   *
   * @param limitSlices whether to limit a small network's slices, as nodes can lease addresses
   */
  Optional<Subnet> takeSlice(Overlay overlay, boolean limitSlices) {
    String space = AllocatedNumber.slices(overlay.id());
    Subnet range = overlay.range();
    if (range.length() > MAX_SLICED_PREFIX
        || (limitSlices
            && range.length() >= SMALL_PREFIX
            && draft.state().allocations().count(space) >= MAX_SMALL_SLICES)) {
      return Optional.empty();
    }
    long size = slice(overlay, range.last()).size();
    Set<Long> reserved = overlay.pools().reserved();
    reserved.remove(overlay.subnet().last()); // the engine skips the broadcast address
    long start = range.first() + range.size() / 4 * 3;
    return pool(
            space,
            () ->
                LongStream.concat(
                    LongStream.iterate(start, at -> at >= middle(range), at -> at - size),
                    LongStream.iterate(start + size, at -> at < range.last(), at -> at + size)),
            first ->
                isFree(space, first)
                    && LongStream.range(first, first + size)
                        .allMatch(
                            address -> !reserved.contains(address) && isUnused(overlay, address)))
        .take()
        .map(first -> slice(overlay, first));
  }

  /** Whether a user may request the address. Ignores running standalone containers. */
  boolean isRequestable(Overlay overlay, long address) {
    return overlay.pools().hasHost(address)
        && isFree(AllocatedNumber.MACHINES, address)
        && isFree(AllocatedNumber.addresses(overlay.id()), address)
        && isFree(AllocatedNumber.slices(overlay.id()), slice(overlay, address).first());
  }

  /** The slice around an address: a 128th of the range, but 8 to 256 addresses. */
  static Subnet slice(Overlay overlay, long address) {
    return new Subnet(address, Math.clamp(overlay.range().length() + 7L, 24, 29));
  }

  boolean isFree(String space, long number) {
    return !draft.state().allocations().isHeld(space, number)
        && !draft.base().allocations().isHeld(space, number);
  }

  private boolean isUnused(Overlay overlay, long address) {
    return isFree(AllocatedNumber.MACHINES, address)
        && isFree(AllocatedNumber.standalone(overlay.id()), address)
        && isFree(AllocatedNumber.addresses(overlay.id()), address);
  }

  private static long middle(Subnet range) {
    return range.first() + Math.ceilDiv(range.size(), 2);
  }

  private NumberPool roundRobinPool(String space, long first, long last) {
    return pool(space, () -> roundRobin(space, first, last), number -> isFree(space, number));
  }

  private NumberPool pool(String space, Supplier<LongStream> candidates, LongPredicate isFree) {
    return pools.computeIfAbsent(
        space, _ -> new NumberPool(space, candidates.get(), isFree, quarantine));
  }

  /** Cycles through the range from the last number taken, or else from the highest held. */
  private LongStream roundRobin(String space, long first, long last) {
    long cursor =
        quarantine
            .lastTaken(space)
            .or(() -> draft.base().allocations().highest(space, last))
            .filter(number -> first <= number && number <= last)
            .orElse(last);
    return LongStream.concat(
        LongStream.rangeClosed(cursor + 1, last), LongStream.rangeClosed(first, cursor));
  }
}
