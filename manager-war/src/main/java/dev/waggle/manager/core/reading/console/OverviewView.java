package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.Problem;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import java.util.List;

/**
 * The console's overview: sites, current problems, worst first, and the {@link TopologyView} rows.
 */
public record OverviewView(
    long index,
    Frame frame,
    SiteList sites,
    List<Problem> problems,
    int moreProblems,
    List<String> services,
    Window window,
    List<TopologyView.Row> rows)
    implements ViewAnswer {
  private static final int MAX_PROBLEMS = 20;

  static OverviewView of(SwarmHealth swarmHealth, ViewQuery query) {
    TopologyView topology = TopologyView.of(swarmHealth, query);
    List<Problem.Deferred> all = Problem.all(swarmHealth);
    List<Problem> shown =
        all.stream().limit(MAX_PROBLEMS).map(found -> found.problem().get()).toList();
    return new OverviewView(
        swarmHealth.index(),
        swarmHealth.frame(),
        SiteList.of(swarmHealth.sites()),
        shown,
        all.size() - shown.size(),
        topology.services(),
        topology.window(),
        topology.rows());
  }
}
