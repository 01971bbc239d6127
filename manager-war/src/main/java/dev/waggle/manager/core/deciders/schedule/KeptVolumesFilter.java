package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.meta.Feature;
import dev.waggle.model.meta.Words;

/** Excludes older agents if anonymous volumes must be kept: they delete them with the task. */
final class KeptVolumesFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Demand demand) {
    return !demand.keepsAnonymous() || view.node().supports(Feature.LOCAL_DATA);
  }

  @Override
  public String name() {
    return "anonymous volumes";
  }

  @Override
  public String detail(NodeView view, Demand demand) {
    return "needs a newer Waggle on the node";
  }

  @Override
  public String explain(long nodes) {
    return "keeping anonymous volumes needs a newer Waggle on " + Words.count(nodes, "node");
  }
}
