package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.Problem;
import dev.waggle.manager.core.reading.health.Survey;
import java.util.List;

/** The console's overview: current problems, worst first, and the {@link TopologyView} rows. */
public record OverviewView(
    long index,
    Frame frame,
    List<Problem> problems,
    int moreProblems,
    List<String> services,
    Window window,
    List<TopologyView.Row> rows)
    implements ViewAnswer {
  private static final int PROBLEMS = 20;

  static OverviewView of(Survey survey, ViewQuery query) {
    TopologyView topology = TopologyView.of(survey, query);
    List<Problem.Found> all = Problem.all(survey);
    List<Problem> shown = all.stream().limit(PROBLEMS).map(found -> found.worded().get()).toList();
    return new OverviewView(
        survey.index(),
        survey.frame(),
        shown,
        all.size() - shown.size(),
        topology.services(),
        topology.window(),
        topology.rows());
  }
}
