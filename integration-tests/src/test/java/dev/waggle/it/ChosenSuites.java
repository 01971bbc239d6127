package dev.waggle.it;

import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Filters the lanes (JUnit suites that run in parallel) by {@code -Dwaggle.suites=a,b}. The default
 * is the commit check's suites. Maven's own excludes do not apply inside a JUnit suite.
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
