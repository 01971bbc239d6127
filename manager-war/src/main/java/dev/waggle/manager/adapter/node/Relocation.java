package dev.waggle.manager.adapter.node;

import dev.waggle.manager.core.state.decision.RejectedException;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses a node's advertise address after a restart or a new DHCP lease. Only the requested
 * address or interface is remembered, so an address that disappears is used again when it returns.
 */
public final class Relocation {
  private final Addresses machine;
  private final Optional<String> option;

  /**
   * @param option the advertise address that the node was started with, if any
   */
  public Relocation(List<SystemInterface> interfaces, Optional<String> option) {
    this.machine = new Addresses(interfaces, Optional.empty(), Optional.empty());
    this.option = option;
  }

  /**
   * Returns the name of the interface that has an automatically chosen address, or the address
   * itself if that interface has several. The node remembers the result, so that it does not switch
   * to another interface, such as a tunnel, while this one has no address.
   */
  public String interfaceOrAddress(String host) {
    return machine
        .interfaceOf(host)
        .filter(name -> resolveLocal(name).filter(host::equals).isPresent())
        .orElse(host);
  }

  /**
   * Returns the host to advertise. Prefers {@code requested}, then {@code advertised} if this
   * machine still has it, then another usable address. Falls back to {@code advertised}.
   *
   * @param advertised the address advertised so far
   * @param requested the requested address or interface
   * @param sources this machine's source addresses towards other managers; empty if there are none
   */
  public String host(String advertised, String requested, Optional<List<String>> sources) {
    boolean isIpAddress = NetUtil.createInetAddressFromIpAddressString(requested) != null;
    return Stream.of(
            resolveLocal(requested)
                .filter(host -> isIpAddress || isUsable(host, advertised, sources)),
            Optional.of(advertised).filter(machine::has),
            option.flatMap(this::resolveLocal).filter(host -> isUsable(host, advertised, sources)),
            sources.stream()
                .flatMap(List::stream)
                .filter(host -> isUsable(host, advertised, sources))
                .findFirst())
        .flatMap(Optional::stream)
        .findFirst()
        .orElse(advertised);
  }

  /** Requires the same IP family: an interface that awaits its IPv4 lease may have IPv6. */
  private boolean isUsable(String host, String advertised, Optional<List<String>> sources) {
    return machine.interfaceOf(host).isPresent()
        && host.contains(":") == advertised.contains(":")
        && sources.filter(all -> !all.contains(host)).isEmpty();
  }

  /** Resolves an address or interface name; empty unless this machine has the address. */
  private Optional<String> resolveLocal(String text) {
    try {
      return Optional.of(machine.resolveHost(text)).filter(machine::has);
    } catch (RejectedException _) {
      return Optional.empty(); // the interface has no address yet, or several
    }
  }
}
