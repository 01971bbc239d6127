package dev.waggle.model.task;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.network.PortConfig;
import java.util.List;
import java.util.Optional;

/** The host ports that a task publishes on its node. */
public record PortStatus(Optional<List<PortConfig>> ports) {
  public PortStatus {
    ports = ports.map(Copies::of);
  }

  public static final PortStatus NONE = new PortStatus(Optional.empty());
}
