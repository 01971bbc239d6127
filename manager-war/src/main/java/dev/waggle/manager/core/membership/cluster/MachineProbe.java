package dev.waggle.manager.core.membership.cluster;

import java.util.List;

/** Checks from this node, by a TCP connect, whether machines are alive. */
@FunctionalInterface
public interface MachineProbe {
  /**
   * For each machine, whether anything answers a connect, accepted or refused. All are probed at
   * once; blocks for a second at most.
   *
   * @param addresses host and port
   */
  List<Boolean> probe(List<String> addresses);
}
