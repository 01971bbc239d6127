package dev.waggle.it;

import org.junit.platform.suite.api.IncludeClassNamePatterns;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/** What runs again beside the oldest engine, of {@link HostsLane}. */
@Suite
@SelectPackages(HostsLane.CHAOS)
@IncludeClassNamePatterns(".*\\.OverlayStackIT")
class OldEngineHostsLane {}
