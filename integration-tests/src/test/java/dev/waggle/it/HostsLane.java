package dev.waggle.it;

import org.junit.platform.suite.api.IncludeClassNamePatterns;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/**
 * Runs the multi-host ITs one after the other: two of them at once starve each other on two cores.
 * The ITs of {@code agent-war} make it as long as {@link OthersLane}, which runs beside it. {@link
 * ChosenSuites} picks the ITs of each lane.
 */
@Suite(failIfNoTests = false)
@SelectPackages({
  HostsLane.AGENT,
  HostsLane.CHAOS,
  HostsLane.CLIENTS,
  HostsLane.COMPAT,
  HostsLane.DATA,
  HostsLane.GOLDEN
})
@IncludeClassNamePatterns(".*IT")
class HostsLane {
  static final String AGENT = "dev.waggle.agent";
  static final String CHAOS = "dev.waggle.it.chaos";
  static final String CLIENTS = "dev.waggle.it.clients";
  static final String COMPAT = "dev.waggle.it.compat";
  static final String DATA = "dev.waggle.it.data";
  static final String GOLDEN = "dev.waggle.it.golden";
}
