package dev.waggle.agent.core.lease;

import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The engine's address use on one attachable network.
 *
 * @param range the addresses that the engine assigns itself; empty while it lacks the network
 * @param containers the standalone containers on the network, running or not
 */
public record AddressUse(Optional<Subnet> range, List<StandaloneEndpoint> containers) {
  public static final AddressUse NONE = new AddressUse(Optional.empty(), List.of());

  public AddressUse {
    containers = List.copyOf(containers);
  }

  /**
   * One standalone container.
   *
   * @param fixed the address that it gets at each start; empty if the engine chooses
   * @param current its address while it runs
   * @param manual whether it is known to have no restart policy. Otherwise the engine may restart
   *     it without asking the agent for its address.
   */
  public record StandaloneEndpoint(
      Optional<String> fixed, Optional<String> current, State state, boolean manual) {}

  public enum State {
    CREATED,
    /** Running, paused or restarting. */
    ACTIVE,
    EXITED
  }

  /** Whether no container with the address runs, or may be started by the engine itself. */
  boolean canRelease(String ip) {
    return containers.stream()
        .filter(one -> one.fixed().equals(Optional.of(ip)))
        .allMatch(one -> one.state() != State.ACTIVE && one.manual());
  }

  /** Whether a container runs at the address, and one that does not run would start at it. */
  boolean isContested(String ip) {
    Optional<String> address = Optional.of(ip);
    return containers.stream().anyMatch(one -> one.current().equals(address))
        && containers.stream()
            .anyMatch(one -> one.state() != State.ACTIVE && one.fixed().equals(address));
  }

  boolean isActiveAt(String ip) {
    return containers.stream()
        .anyMatch(one -> one.state() == State.ACTIVE && one.fixed().equals(Optional.of(ip)));
  }

  Stream<String> fixed() {
    return containers.stream().flatMap(container -> container.fixed().stream());
  }

  long runningIn(Subnet slice) {
    return containers.stream()
        .flatMap(container -> container.current().stream())
        .filter(ip -> slice.contains(Ipv4.number(ip)))
        .count();
  }

  long stoppedWithFixedIp() {
    return containers.stream()
        .filter(one -> one.state() != State.ACTIVE && one.fixed().isPresent())
        .count();
  }
}
