package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.HostAddresses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds the rules of a host that has no resolvers. */
final class PlainRules {
  static final NameRules NO_NAMES =
      new NameRules(Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), 0);

  private PlainRules() {}

  static List<RuleTable> of(MeshPlan plan, MeshRules.Host host) {
    return MeshRules.of(plan, NO_NAMES, host, List.of());
  }

  /** Creates a host without routes, whose engine has the default settings. */
  static MeshRules.Host host(boolean ownsAddress, boolean hasTimeouts, Audit audit) {
    return new MeshRules.Host(
        ownsAddress,
        hasTimeouts,
        audit,
        HostAddresses.NONE,
        Optional.empty(),
        false,
        false,
        Set.of());
  }
}
