package dev.waggle.it;

import org.junit.platform.suite.api.IncludeClassNamePatterns;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/**
 * The ITs of {@code manager-war}: Raft and membership in this JVM. They start no server and mostly
 * wait, so they fit on two cores in parallel with the other lanes.
 */
@Suite(failIfNoTests = false)
@SelectPackages(ManagersLane.MANAGER)
@IncludeClassNamePatterns(".*IT")
class ManagersLane {
  static final String MANAGER = "dev.waggle.manager";
}
