package dev.waggle.it;

import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Leaves in the lanes only the suites that {@code -Dwaggle.suites=a,b} names, by default those that
 * guard a commit. Maven's own excludes do not reach into a lane.
 */
public final class ChosenSuites implements PostDiscoveryFilter {
  private final List<SuiteRow> rows;

  public ChosenSuites() {
    this(System.getProperty("waggle.suites", "commit"));
  }

  ChosenSuites(String names) {
    List<String> chosen = List.of(names.split(","));
    rows =
        SuiteRow.all().stream()
            .filter(row -> chosen.contains(row.name()) || chosen.contains(row.when()))
            .toList();
    if (rows.isEmpty()) {
      throw new IllegalArgumentException(".ci/suites has no suite " + names);
    }
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    return FilterResult.includedIf(includes(test.getUniqueId()));
  }

  boolean includes(UniqueId test) {
    boolean inLane =
        test.getSegments().stream().anyMatch(segment -> segment.getType().equals("suite"));
    return !inLane
        || test.getSegments().stream()
            .filter(segment -> segment.getType().equals("class"))
            .map(segment -> segment.getValue().replaceAll(".*\\.", ""))
            .anyMatch(name -> rows.stream().anyMatch(row -> row.has(name)));
  }
}
