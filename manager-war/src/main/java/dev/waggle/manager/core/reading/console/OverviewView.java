package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.HealthSurvey;
import dev.waggle.manager.core.reading.health.Problem;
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

  static OverviewView of(HealthSurvey survey, ViewQuery query) {
    TopologyView topology = TopologyView.of(survey, query);
    List<Problem.Deferred> all = Problem.all(survey);
    List<Problem> shown =
        all.stream().limit(MAX_PROBLEMS).map(found -> found.problem().get()).toList();
    return new OverviewView(
        survey.index(),
        survey.frame(),
        SiteList.of(survey.sites()),
        shown,
        all.size() - shown.size(),
        topology.services(),
        topology.window(),
        topology.rows());
  }
}
