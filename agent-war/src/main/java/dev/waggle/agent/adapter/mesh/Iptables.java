package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.FirewallLines;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The iptables rules that let the mesh through those of the engine and of a firewall such as ufw. A
 * drop in one table is final, so the {@link FirewallLines} must go into their table.
 */
final class Iptables {
  private final String program;
  private boolean engineHadRules;
  private int misses;

  /**
   * @param program {@code iptables} or {@code ip6tables}
   */
  Iptables(String program) {
    this.program = program;
  }

  /**
   * @param withoutEngine whether the node needs no engine
   * @param engineBridges the bridges of the engine's own networks
   * @return what the operator has to do
   */
  Optional<String> reconcile(boolean withoutEngine, List<String> engineBridges) {
    boolean engineHasRules =
        change(lines -> lines.commands(engineBridges)).filter(FirewallLines::hasEngine).isPresent();
    engineHadRules |= engineHasRules;
    // Warn only at the second miss: the engine briefly removes its jump when it creates a network.
    misses = engineHasRules ? 0 : Math.min(misses + 1, 2);
    return engineHadRules && misses == 2 && !withoutEngine
        ? Optional.of(
            "the engine's own firewall rules are gone, so it cannot create networks or publish host ports: systemctl restart docker")
        : Optional.empty();
  }

  void remove() {
    change(FirewallLines::remove);
  }

  /** Applies the commands. Returns the rules as last listed; empty on a host without iptables. */
  Optional<FirewallLines> change(Function<FirewallLines, List<String>> commands) {
    if (Programs.find(program).isEmpty()) {
      return Optional.empty();
    }
    FirewallLines found = list();
    List<String> first = commands.apply(found);
    if (!first.isEmpty()) {
      commit(first);
      // A concurrent change of a chain may have made the commit fail or misplace a rule.
      found = list();
      List<String> second = commands.apply(found);
      if (!second.isEmpty()) {
        commit(second).orThrow();
      }
    }
    return Optional.of(found);
  }

  /** Runs the commands in one transaction, so that a rule that moves is never missing. */
  private Programs.ExitResult commit(List<String> commands) {
    return Programs.run(
        program + "-restore -w 5 --noflush",
        "*filter\n" + String.join("\n", commands) + "\nCOMMIT\n");
  }

  private FirewallLines list() {
    Programs.ExitResult listed = Programs.run(program + " -w 5 -S");
    if (listed.err().contains("incompatible")) {
      throw new NetworkFailure(
          ("%1$s cannot read the rules that nft has loaded into its tables, nor can an engine: move your own"
                  + " rules to a table of another name, run \"nft delete table %2$s filter\" and the same for nat,"
                  + " and restart the engine")
              .formatted(program, program.replace("tables", "")));
    }
    return new FirewallLines(listed.orThrow().lines().toList());
  }
}
