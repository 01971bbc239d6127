package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.meta.Feature;
import dev.waggle.model.meta.Words;
import java.util.function.Predicate;

/** Excludes nodes whose agent is too old for a feature that the task needs. */
record FeatureFilter(
    String name, Feature feature, Predicate<Requirements> isNeeded, String explanation)
    implements PlacementFilter {
  /** Older agents do not fetch a secret's value from its driver. */
  static final FeatureFilter SECRET_DRIVERS =
      new FeatureFilter(
          "secret drivers",
          Feature.SECRET_DRIVERS,
          Requirements::secretDrivers,
          "secret drivers need a newer Waggle");

  /** Older agents mount the archive as a file. */
  static final FeatureFilter DIRECTORIES =
      new FeatureFilter(
          "directories",
          Feature.LOCAL_DATA,
          Requirements::directories,
          "a sent directory needs a newer Waggle");

  /** Older agents delete anonymous volumes with the task. */
  static final FeatureFilter KEPT_VOLUMES =
      new FeatureFilter(
          "anonymous volumes",
          Feature.LOCAL_DATA,
          Requirements::keepsAnonymous,
          "keeping anonymous volumes needs a newer Waggle");

  /** With an older agent the command would never see the end of its input. */
  static final FeatureFilter ONE_OFF =
      new FeatureFilter(
          "standard input",
          Feature.ONE_OFF,
          Requirements::closesStdin,
          "a run without --interactive=false needs a newer Waggle");

  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return !isNeeded.test(requirements) || view.node().supports(feature);
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    return "needs a newer Waggle on the node";
  }

  @Override
  public String explain(long nodes) {
    return explanation + " on " + Words.count(nodes, "node");
  }
}
