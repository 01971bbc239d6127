package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.network.PortConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How a deploy or rollback relates to what ran before it.
 *
 * @param changed the services that it has changed or started, and their dependents that were well
 * @param missing how many replicas a service lacked already while a node was Down or drained
 * @param ports the published TCP ports that answered under the last good revision
 * @param judgedMillis when the wait for such a port last ran out. It is stored, so that readers
 *     need no clock
 * @param stopped the services that it has left stopped, and those that wait for them
 */
public record Baseline(
    List<String> changed,
    Map<String, Long> missing,
    Optional<List<Long>> ports,
    Optional<Long> judgedMillis,
    Optional<List<String>> stopped) {
  public Baseline {
    changed = List.copyOf(changed);
    missing = Copies.of(missing);
    ports = ports.map(List::copyOf);
    stopped = stopped.map(List::copyOf);
  }

  public boolean awaits(PortConfig port) {
    return ports.orElse(List.of()).contains(port.publishedPortOrZero());
  }

  public Baseline judgedAt(long millis) {
    return new Baseline(changed, missing, ports, Optional.of(millis), stopped);
  }
}
