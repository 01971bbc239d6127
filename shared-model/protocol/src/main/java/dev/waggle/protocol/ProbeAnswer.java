package dev.waggle.protocol;

import dev.waggle.model.meta.Copies;
import java.util.List;

/**
 * The answer to {@code GET /waggle/v1/raft/probe}, by which one manager has another probe a node.
 *
 * @param answered whether the machine answers the manager that was asked
 * @param also the results for the request's other machines
 */
public record ProbeAnswer(boolean answered, List<Boolean> also) {
  /** How many machines one request may name. */
  public static final int MAX_MACHINES = 64;

  public ProbeAnswer {
    also = Copies.of(also);
  }
}
