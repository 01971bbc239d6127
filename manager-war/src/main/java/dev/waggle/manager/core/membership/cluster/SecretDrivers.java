package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.protocol.SecretValue;
import java.util.List;
import java.util.Map;

/** Calls the secret driver plugins of this host's engine. Calls block. */
public interface SecretDrivers {
  /** Throws a {@link RejectedException} with Docker's message if the driver cannot be used. */
  void require(String driver);

  /** Returns the problems that affect secret drivers, each with its remedy. */
  default List<String> warnings() {
    return List.of();
  }

  /**
   * @param request the fields of {@code SecretProvider.GetSecret}
   */
  SecretValue get(String driver, Map<String, Object> request);
}
