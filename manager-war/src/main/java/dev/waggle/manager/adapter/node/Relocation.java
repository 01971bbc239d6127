package dev.waggle.manager.adapter.node;

import dev.waggle.manager.core.state.decision.RejectedException;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where a node is reached after a restart, or a new lease: a machine may have other addresses by
 * then. Nothing is remembered but what was asked for, so an address that was away for a while is
 * taken again when it is back.
 */
public final class Relocation {
  private final Addresses machine;
  private final Optional<String> option;

  /**
   * @param option what the node is started with to be advertised
   */
  public Relocation(List<SystemInterface> interfaces, Optional<String> option) {
    this.machine = new Addresses(interfaces, Optional.empty(), Optional.empty());
    this.option = option;
  }

  /**
   * What to ask for where an address was left to this machine: the interface that has it. The
   * others will do for nobody, even while this one has no address: a tunnel, a second card. It is
   * the address itself if the interface has several.
   */
  public String left(String host) {
    return machine
        .interfaceOf(host)
        .filter(name -> present(name).filter(host::equals).isPresent())
        .orElse(host);
  }

  /**
   * The host to tell others from now on; {@code told} as long as this machine has it, or as long as
   * nothing better is known.
   *
   * @param told the address that others know, which this machine once had
   * @param asked an address or an interface
   * @param ways this machine's addresses on its way to the other managers; absent if there are none
   */
  public String host(String told, String asked, Optional<List<String>> ways) {
    boolean typed = NetUtil.createInetAddressFromIpAddressString(asked) != null;
    return Stream.of(
            present(asked).filter(host -> typed || isFit(host, told, ways)),
            Optional.of(told).filter(machine::has),
            option.flatMap(this::present).filter(host -> isFit(host, told, ways)),
            ways.stream().flatMap(List::stream).filter(host -> isFit(host, told, ways)).findFirst())
        .flatMap(Optional::stream)
        .findFirst()
        .orElse(told);
  }

  /** A card that waits for its IPv4 address may have an IPv6 one already. */
  private boolean isFit(String host, String told, Optional<List<String>> ways) {
    return machine.interfaceOf(host).isPresent()
        && host.contains(":") == told.contains(":")
        && ways.filter(all -> !all.contains(host)).isEmpty();
  }

  /** The address that a text means, if this machine has it. */
  private Optional<String> present(String text) {
    try {
      return Optional.of(machine.named(text)).filter(machine::has);
    } catch (RejectedException e) {
      return Optional.empty(); // none yet, or more than one
    }
  }
}
