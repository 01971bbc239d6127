package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.protocol.SecretValue;
import java.util.List;
import java.util.Map;

/** Port: the plugins of this host's engine that give secrets their values. Calls block. */
public interface SecretDrivers {
  /** Throws a {@link RejectedException} with Docker's words if the driver cannot be used. */
  void require(String driver);

  /** What keeps drivers from working fully, each with its remedy. */
  default List<String> warnings() {
    return List.of();
  }

  /**
   * @param request the fields of {@code SecretProvider.GetSecret}
   */
  SecretValue get(String driver, Map<String, Object> request);
}
