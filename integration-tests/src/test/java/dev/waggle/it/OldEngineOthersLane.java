package dev.waggle.it;

import org.junit.platform.suite.api.ExcludeTags;
import org.junit.platform.suite.api.IncludeClassNamePatterns;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/** What runs again beside the oldest engine, of {@link OthersLane}. */
@Suite
@SelectPackages("dev.waggle")
@IncludeClassNamePatterns({".*EngineIT", ".*\\.PrivateRegistryIT", ".*\\.SwarmParityIT"})
@ExcludeTags("broad")
class OldEngineOthersLane {}
