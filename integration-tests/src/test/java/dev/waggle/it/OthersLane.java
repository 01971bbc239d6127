package dev.waggle.it;

import org.junit.platform.suite.api.ExcludeClassNamePatterns;
import org.junit.platform.suite.api.ExcludePackages;
import org.junit.platform.suite.api.IncludeClassNamePatterns;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/**
 * Runs in sequence all ITs that are in neither {@link HostsLane} nor {@link ManagersLane}. The
 * Arquillian cluster is excluded, because every build runs it.
 */
@Suite(failIfNoTests = false)
@SelectPackages("dev.waggle")
@ExcludePackages({
  HostsLane.AGENT,
  HostsLane.CHAOS,
  HostsLane.CLIENTS,
  HostsLane.COMPAT,
  HostsLane.DATA,
  HostsLane.GOLDEN,
  ManagersLane.MANAGER
})
@IncludeClassNamePatterns(".*IT")
@ExcludeClassNamePatterns(".*ContainerIT")
class OthersLane {}
