package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Holding;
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
 * What can be handed out in one round. What the round itself frees is not among it: its transaction
 * may be cut between the one that takes and the one that gives back.
 */
final class Pools {
  static final long FIRST_PORT = 30_000;
  static final long LAST_PORT = 32_767;
  private static final long LAST_VNI = (1 << 24) - 1;
  private static final long FIRST_VNI = 4_096;
  private static final long LAST_NODE = 65_534;

  /** The slices of a /24 or less: a quarter of its addresses may lie unused in them. */
  private static final int FEW_SLICES = 8;

  private static final int SMALL = 24;

  /** A smaller range has no room for a slice beside its tasks. */
  private static final int SMALLEST = 27;

  private final Draft draft;
  private final Quarantine quarantine;
  private final Map<String, NumberPool> pools = new HashMap<>();

  Pools(Draft draft, Quarantine quarantine) {
    this.draft = draft;
    this.quarantine = quarantine;
  }

  NumberPool ports(PortProtocol protocol) {
    return serial(Holding.ports(protocol), FIRST_PORT, LAST_PORT);
  }

  /** The first ingress network that has an address left, be it only for that service. */
  Optional<Overlay> ingress(Optional<ServiceId> service) {
    List<Overlay> all = draft.state().holdings().ingressOverlays();
    return Stream.concat(
            all.stream().filter(one -> addresses(one).hasNext()),
            all.stream().filter(one -> service.filter(addresses(one)::hasNext).isPresent()))
        .findFirst()
        .or(() -> all.stream().findFirst());
  }

  NumberPool vnis() {
    return serial(Holding.VNIS, FIRST_VNI, LAST_VNI);
  }

  NumberPool nodeNumbers() {
    return serial(Holding.NODE_NUMBERS, 1, LAST_NODE);
  }

  /**
   * The upper half of an attachable network comes late: nodes that join later need slices there.
   * Further subnets follow it.
   */
  NumberPool addresses(Overlay overlay) {
    return pools.computeIfAbsent(
        Holding.addresses(overlay.id()), space -> addresses(overlay, space));
  }

  private NumberPool addresses(Overlay overlay, String space) {
    Set<Long> reserved = overlay.pools().reserved();
    Subnet range = overlay.range();
    long upper = overlay.network().spec().isAttachable() ? middle(range) : range.last() + 1;
    LongPredicate isFree =
        address ->
            !reserved.contains(address)
                && isUnused(overlay, address)
                && isFree(Holding.slices(overlay.id()), slice(overlay, address).first());
    LongStream rest =
        overlay.pools().ipv4().stream()
            .skip(1)
            .map(pool -> LongStream.rangeClosed(pool.range().first(), pool.range().last()))
            .reduce(LongStream.rangeClosed(upper, range.last()), LongStream::concat);
    return new NumberPool(space, inTurn(space, range.first(), upper - 1), isFree, quarantine)
        .before(new NumberPool(space, rest, isFree, quarantine));
  }

  /**
   * A free slice. An engine hands out all of one, so all must be unused. The top comes last,
   * because users choose their fixed addresses there.
   *
   * @param few whether a small network is to keep most of its addresses for leases
   */
  Optional<Subnet> takeSlice(Overlay overlay, boolean few) {
    String space = Holding.slices(overlay.id());
    Subnet range = overlay.range();
    if (range.length() > SMALLEST
        || (few
            && range.length() >= SMALL
            && draft.state().holdings().count(space) >= FEW_SLICES)) {
      return Optional.empty();
    }
    long size = slice(overlay, range.last()).size();
    Set<Long> reserved = overlay.pools().reserved();
    reserved.remove(overlay.subnet().last()); // an engine leaves that out itself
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

  /** Whether a user may choose the address, unless a running guest has it. */
  boolean isOpen(Overlay overlay, long address) {
    return overlay.pools().hasHost(address)
        && isFree(Holding.MACHINES, address)
        && isFree(Holding.addresses(overlay.id()), address)
        && isFree(Holding.slices(overlay.id()), slice(overlay, address).first());
  }

  /** The slice around an address: a 128th of the range, but 8 to 256 addresses. */
  static Subnet slice(Overlay overlay, long address) {
    return new Subnet(address, Math.max(24, Math.min(29, overlay.range().length() + 7)));
  }

  boolean isFree(String space, long number) {
    return !draft.state().holdings().isHeld(space, number)
        && !draft.base().holdings().isHeld(space, number);
  }

  private boolean isUnused(Overlay overlay, long address) {
    return isFree(Holding.MACHINES, address)
        && isFree(Holding.guests(overlay.id()), address)
        && isFree(Holding.addresses(overlay.id()), address);
  }

  private static long middle(Subnet range) {
    return range.first() + (range.size() + 1) / 2;
  }

  private NumberPool serial(String space, long first, long last) {
    return pool(space, () -> inTurn(space, first, last), number -> isFree(space, number));
  }

  private NumberPool pool(String space, Supplier<LongStream> candidates, LongPredicate isFree) {
    return pools.computeIfAbsent(
        space, key -> new NumberPool(space, candidates.get(), isFree, quarantine));
  }

  /** From the one after the last that was taken, once around; a new leader goes by the highest. */
  private LongStream inTurn(String space, long first, long last) {
    long before =
        quarantine
            .lastTaken(space)
            .or(() -> draft.base().holdings().highest(space, last))
            .filter(number -> first <= number && number <= last)
            .orElse(last);
    return LongStream.concat(
        LongStream.rangeClosed(before + 1, last), LongStream.rangeClosed(first, before));
  }
}
