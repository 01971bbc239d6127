package dev.waggle.it;

import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Takes the classes that {@code -Dwaggle.other.turns} lists out of the lanes. Maven's own excludes
 * do not reach into a suite.
 */
public final class OtherTurns implements PostDiscoveryFilter {
  private final List<String> names =
      List.of(System.getProperty("waggle.other.turns", "").split(" "));

  @Override
  public FilterResult apply(TestDescriptor test) {
    return FilterResult.includedIf(
        test.getUniqueId().getSegments().stream()
            .filter(segment -> segment.getType().equals("class"))
            .map(UniqueId.Segment::getValue)
            .noneMatch(name -> names.contains(name.substring(name.lastIndexOf('.') + 1))));
  }
}
