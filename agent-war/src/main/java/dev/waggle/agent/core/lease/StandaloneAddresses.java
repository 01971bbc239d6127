package dev.waggle.agent.core.lease;

import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Lists the addresses of the runtime's standalone containers. Calls block. */
@FunctionalInterface
public interface StandaloneAddresses {
  /** For a runtime that runs only tasks. */
  StandaloneAddresses NONE =
      rows -> rows.stream().collect(Collectors.toMap(NetworkRow::id, _ -> AddressUse.NONE));

  /**
   * Returns the address use of each of these networks.
   *
   * @throws dev.waggle.agent.core.network.NetworkFailure if the runtime does not answer
   */
  Map<NetworkId, AddressUse> on(List<NetworkRow> networks);
}
