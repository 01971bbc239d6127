package dev.waggle.manager.core.reading.history.rewind;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Verdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The swarm at an earlier time: the current state, with changed objects rewound by their history
 * rows. It is for display only; fields that only deciders need are current or empty.
 *
 * @param unknown sentences that describe what could not be reconstructed
 * @param isFinal whether there are later rows, so that new log entries cannot alter this result
 */
public record Past(ClusterState state, Instant at, List<String> unknown, boolean isFinal) {
  public Past {
    unknown = List.copyOf(unknown);
  }

  /** Reconstructs the state. Refuses if the history does not go back far enough. */
  public static Verdict<Past> of(Traces traces) {
    return traces
        .refusal()
        .map(Verdict::<Past>refused)
        .orElseGet(() -> Verdict.accepted(rewound(traces)));
  }

  private static Past rewound(Traces traces) {
    Draft draft = new Draft(traces.current());
    Unknowns unknowns = new Unknowns();
    traces.created().forEach(draft::remove);
    new PastObjects(draft, unknowns).rewind(traces);
    new PastServices(draft, unknowns).rewind(traces);
    List<String> unknown = new ArrayList<>();
    if (traces.hasGapSince()) {
      unknown.add(
          "This manager has missed changes since then, and shows them as if they had already happened. Another manager may have them.");
    }
    unknown.addAll(unknowns.sentences());
    return new Past(draft.state(), traces.at(), unknown, traces.hasLaterRows());
  }
}
