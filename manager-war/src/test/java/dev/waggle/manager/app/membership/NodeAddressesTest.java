package dev.waggle.manager.app.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.app.Identities;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity.Listeners;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Assumes only that the machine has loopback and no address reserved for documentation. */
class NodeAddressesTest {
  private static final String HERE = "127.0.0.1";
  private static final String NOT_HERE = "192.0.2.7";

  /** Configured with other addresses than the stored ones, so that any switch is visible. */
  private final NodeAddresses addresses =
      new NodeAddresses(Optional.of(NOT_HERE + ":2377"), Optional.empty(), Optional.of(HERE));

  private Listeners now(Listeners kept) {
    return addresses.currentListeners(
        Identities.WORKER
            .withManagers(
                List.of(
                    new ManagerAddress(new NodeId("bbbbbbbbbbbbbbbbbbbbbbbbb"), HERE + ":2377")))
            .withListeners(kept));
  }

  private static Listeners listeners(String listen, String told, Optional<String> asked) {
    return new Listeners(
        listen + ":2377", told + ":2377", told + ":2378", Optional.empty(), asked, false);
  }

  @Test
  void an_address_of_an_older_version_that_may_never_have_been_the_machines_stays() {
    Listeners kept = listeners("0.0.0.0", NOT_HERE, Optional.empty());
    assertThat(now(kept)).isEqualTo(kept);
  }

  @Test
  void one_that_the_machine_has_is_its_own_from_now_on() {
    assertThat(now(listeners("0.0.0.0", HERE, Optional.empty())))
        .isEqualTo(listeners("0.0.0.0", HERE, Optional.of(HERE)));
  }

  @Test
  void a_listener_on_one_address_waits_for_that_while_it_is_away() {
    Listeners kept = listeners(NOT_HERE, HERE, Optional.of(HERE));
    assertThat(now(kept)).isEqualTo(kept);
  }

  @Test
  void a_listener_on_the_address_that_others_are_told_goes_with_it() {
    assertThat(now(listeners(NOT_HERE, NOT_HERE, Optional.of(HERE))))
        .isEqualTo(listeners(HERE, HERE, Optional.of(HERE)));
  }
}
