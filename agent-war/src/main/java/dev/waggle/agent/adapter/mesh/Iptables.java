package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.FirewallLines;
import dev.waggle.agent.os.Programs;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The iptables rules that let the mesh through those of the engine and of a firewall such as ufw.
 * What one table drops, no other one can accept, so the {@link FirewallLines} must stand in theirs.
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
   * @param withoutEngine whether no engine lets the tasks' own packets pass
   * @return what the operator has to do
   */
  Optional<String> keep(boolean withoutEngine) {
    boolean engineHasRules =
        change(lines -> lines.keep(withoutEngine)).filter(FirewallLines::hasEngine).isPresent();
    engineHadRules |= engineHasRules;
    // An engine that creates a network takes its jump out for a moment.
    misses = engineHasRules ? 0 : Math.min(misses + 1, 2);
    return engineHadRules && misses == 2 && !withoutEngine
        ? Optional.of(
            "the engine's own firewall rules are gone, so it cannot create networks or publish host ports: systemctl restart docker")
        : Optional.empty();
  }

  void remove() {
    change(FirewallLines::remove);
  }

  /** Returns what was found; empty on a host without iptables. */
  Optional<FirewallLines> change(Function<FirewallLines, List<String>> commands) {
    if (Programs.find(program).isEmpty()) {
      return Optional.empty();
    }
    FirewallLines found = list();
    List<String> first = commands.apply(found);
    if (!first.isEmpty() && !commit(first).isWell()) {
      found = list(); // the engine or the operator has changed a chain meanwhile
      commit(commands.apply(found)).orThrow();
    }
    return Optional.of(found);
  }

  /** One transaction: a rule that moves is never missing. */
  private Programs.Ended commit(List<String> commands) {
    return Programs.run(
        program + "-restore -w 5 --noflush",
        "*filter\n" + String.join("\n", commands) + "\nCOMMIT\n");
  }

  private FirewallLines list() {
    return new FirewallLines(Programs.run(program + " -w 5 -S").orThrow().lines().toList());
  }
}
