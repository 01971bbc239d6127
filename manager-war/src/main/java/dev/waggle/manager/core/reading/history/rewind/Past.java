package dev.waggle.manager.core.reading.history.rewind;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Verdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The swarm at an earlier moment. What no row has touched since is as it is today; the rest is as
 * its rows tell. The state is for views only: what only deciders need is today's or empty.
 *
 * @param unknown sentences about what the history cannot tell
 * @param over whether anything has happened since, so that later entries cannot alter it
 */
public record Past(ClusterState state, Instant at, List<String> unknown, boolean over) {
  public Past {
    unknown = List.copyOf(unknown);
  }

  /** Refused if the history does not reach the moment. */
  public static Verdict<Past> of(Traces traces) {
    return traces
        .refusal()
        .map(Verdict::<Past>refused)
        .orElseGet(() -> Verdict.accepted(rewound(traces)));
  }

  private static Past rewound(Traces traces) {
    Draft draft = new Draft(traces.now());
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
    return new Past(draft.state(), traces.at(), unknown, traces.isAnythingSince());
  }
}
