package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.membership.cluster.Rehearsals;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.model.meta.Words;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The console's header and navigation data. Every view includes it, so a page needs one stream.
 *
 * @param manager the name of the manager that serves the page
 * @param headline a summary of the swarm's health
 * @param rehearsal a notice, present if the swarm is a rehearsal of a restore
 */
public record Frame(
    String swarm,
    Optional<String> manager,
    Optional<String> leader,
    Health health,
    String headline,
    Counts counts,
    Optional<NoLeader> leaderless,
    Optional<String> rehearsal) {
  /**
   * The counts shown in the navigation.
   *
   * @param tasks current tasks, without the task history
   * @param problems objects whose health is BAD or WARN
   */
  public record Counts(
      int services,
      long tasks,
      int nodes,
      int stacks,
      int networks,
      int secrets,
      int configs,
      long problems) {}

  /**
   * Since when this manager knows of no leader, and what to do.
   *
   * @param needed the quorum size
   * @param start the unreachable managers, which the operator should start
   */
  public record NoLeader(
      Instant since, int answering, int managers, int needed, List<String> start, String text) {}

  static Frame of(SwarmHealth swarmHealth) {
    Optional<RuntimeFacts.Managers> managers = swarmHealth.facts().managers();
    Optional<NoLeader> leaderless =
        managers.filter(all -> all.leader().isEmpty()).map(all -> noLeader(swarmHealth, all));
    List<Problem.Deferred> problems = Problem.all(swarmHealth);
    Health ofRest = problems.stream().map(Problem.Deferred::health).findFirst().orElse(Health.OK);
    Health health = ofRest.orWorse(SiteHealth.worst(swarmHealth.sites()));
    return new Frame(
        swarmHealth.state().cluster().flatMap(swarm -> swarm.spec().name()).orElse(""),
        managers.map(all -> swarmHealth.nameOf(all.self())),
        managers.flatMap(RuntimeFacts.Managers::leader).map(swarmHealth::nameOf),
        leaderless.isPresent() ? Health.BAD : health,
        headline(swarmHealth, leaderless.isPresent(), health),
        new Counts(
            swarmHealth.services().size(),
            swarmHealth.services().stream()
                .mapToLong(one ->
                    one.replicas().attempts().size()
                        - one.replicas().inPhase(Attempt.Phase.OVER).size())
                .sum(),
            swarmHealth.nodes().size(),
            swarmHealth.stacks().size(),
            swarmHealth.networks().size(),
            swarmHealth.secrets().size(),
            swarmHealth.configs().size(),
            problems.stream().filter(found -> found.health().isProblem()).count()),
        leaderless,
        Rehearsals.notice(swarmHealth.state()));
  }

  private static String services(SwarmHealth swarmHealth) {
    int all = swarmHealth.services().size();
    long healthy = swarmHealth.services().stream().filter(one -> one.health().isAsWanted()).count();
    long busy = swarmHealth.services().stream().filter(one -> one.health() == Health.BUSY).count();
    if (all == 0) {
      return "There are no services yet.";
    }
    long stopped = swarmHealth.services().stream().filter(ServiceHealth::isStopped).count();
    if (healthy == all && stopped > 0) {
      return Words.of(stopped, all, "service", "is stopped", "are stopped") + ".";
    }
    if (healthy == all) {
      return all == 1 ? "1 service runs as wanted." : "All " + all + " services run as wanted.";
    }
    return Words.of(healthy, all, "service", "runs as wanted", "run as wanted")
        + (busy == 0 ? "." : ", " + busy + Words.form(busy, " is changing.", " are changing."));
  }

  private static Optional<String> nodes(SwarmHealth swarmHealth) {
    List<NodeHealth> troubled =
        swarmHealth.nodes().stream().filter(node -> node.health().isProblem()).toList();
    long down = troubled.stream().filter(NodeHealth::isDown).count();
    int all = swarmHealth.nodes().size();
    if (troubled.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        down == troubled.size()
            ? Words.of(down, all, "node", "is Down.", "are Down.")
            : Words.of(troubled.size(), all, "node", "needs attention.", "need attention."));
  }

  /** The page shows the first sentence large, so the worst comes first. */
  private static String headline(SwarmHealth swarmHealth, boolean leaderless, Health health) {
    Optional<String> services = Optional.of(services(swarmHealth));
    Optional<String> managers = swarmHealth.facts().managers().map(Frame::managers);
    Optional<String> sites = SiteHealth.summary(swarmHealth.sites()).map(text -> text + ".");
    return (leaderless
            ? Stream.of(managers, sites, services, nodes(swarmHealth))
            : SiteHealth.worst(swarmHealth.sites()) == health
                ? Stream.of(sites, services, nodes(swarmHealth), managers)
                : Stream.of(services, sites, nodes(swarmHealth), managers))
        .flatMap(Optional::stream)
        .collect(Collectors.joining(" "));
  }

  private static String managers(RuntimeFacts.Managers managers) {
    if (managers.leader().isEmpty()) {
      return "The swarm has no leader.";
    }
    int spare = managers.answering().size() - managers.quorum();
    String subject =
        managers.answering().size() == managers.voters().size()
            ? Words.count(managers.voters().size(), "manager")
            : answering(managers);
    return subject
        + ": "
        + (spare <= 0 ? "none" : spare == 1 ? "one" : Integer.toString(spare))
        + " may fail.";
  }

  private static String answering(RuntimeFacts.Managers managers) {
    return Words.of(
        managers.answering().size(), managers.voters().size(), "manager", "answers", "answer");
  }

  private static NoLeader noLeader(SwarmHealth swarmHealth, RuntimeFacts.Managers managers) {
    boolean hasQuorum = managers.answering().size() >= managers.quorum();
    String text =
        answering(managers)
            + (hasQuorum
                ? ", which is enough to elect a leader."
                : ", and a quorum needs " + managers.quorum() + ".")
            + " Running tasks keep running. "
            + managers.advice();
    return new NoLeader(
        managers.since(),
        managers.answering().size(),
        managers.voters().size(),
        managers.quorum(),
        managers.voters().stream()
            .filter(voter -> !managers.answering().contains(voter))
            .map(swarmHealth::nameOf)
            .sorted()
            .toList(),
        text.strip());
  }
}
