package dev.waggle.manager.core.membership.cluster;

import java.util.List;

/** Port: a bare sign of life from machines, as this node sees it. */
@FunctionalInterface
public interface MachineProbe {
  /**
   * For each machine, whether anything answers a connect, accepted or refused. All are probed at
   * once; blocks for a second at most.
   *
   * @param addresses host and port
   */
  List<Boolean> answer(List<String> addresses);
}
