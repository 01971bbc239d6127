package dev.waggle.agent.core.localnet;

import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The aliases that running tasks have on the engine's networks. Calls block, come from one thread,
 * and throw {@link NetworkFailure} if the engine does not answer.
 */
public interface TaskAliases {
  /**
   * A task's running container.
   *
   * @param hasHostPorts whether the engine has opened ports for it
   * @param aliases for each network that it is on
   */
  record Connected(String container, boolean hasHostPorts, Map<NetworkId, List<String>> aliases) {}

  /** A container is to be on a network with this address and these aliases. */
  record Reconnect(
      MemberRow task, String container, NetworkRow network, String ip, List<String> aliases) {}

  /** By the ids of those tasks that run. */
  Map<String, Connected> connections(List<MemberRow> tasks);

  /**
   * An engine cannot change aliases in place, so the container is off the network for a moment. Its
   * connections live on.
   *
   * @return the engine's words if it refuses
   */
  Optional<String> reconnect(Reconnect step);
}
