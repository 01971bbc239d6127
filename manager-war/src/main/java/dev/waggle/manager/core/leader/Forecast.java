package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.reading.forecast.Changes;
import dev.waggle.manager.core.reading.forecast.Effects;
import dev.waggle.manager.core.reading.forecast.ManagersLeft;
import dev.waggle.manager.core.reading.forecast.Outage;
import dev.waggle.manager.core.reading.forecast.OutageAnalysis;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.manager.core.reading.forecast.WhatIf;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Labels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * Predicts a request's effects by running the real deciders on a copy of the state: once with the
 * request, and once without it if something is under way. It shares nothing with the leader but the
 * immutable state, so any thread may run it.
 */
public final class Forecast {
  /** The share of the time budget for the run with the request. The baseline gets the rest. */
  private static final double FIRST_SHARE = 0.75;

  /** Once this share of the budget is used, no further node's outage is begun. */
  private static final double LAST_START = 0.5;

  private static final int MAX_OUTAGES = 20;
  private static final Comparator<Node> RISKIEST_FIRST =
      Comparator.comparing((Node node) ->
              Labels.pins(node.spec()).isEmpty() && node.bookkeeping().raftId().isEmpty())
          .thenComparing(Node::displayName);

  private final ClusterState state;
  private final Environment env;

  /**
   * What a forecast needs besides the state.
   *
   * @param now the start time of the simulation
   * @param takesTasks whether the node has a session with the leader, and its engine answers
   * @param size bytes that a change takes in an entry of the log
   * @param apiName the API's name of a record component
   * @param budgetUsed how much of its budget the forecast has used: at 1 it must end
   */
  public record Environment(
      DecisionContext now,
      Predicate<NodeId> takesTasks,
      ControlLimits limits,
      ToLongFunction<Change> size,
      UnaryOperator<String> apiName,
      DoubleSupplier budgetUsed) {}

  public Forecast(ClusterState state, Environment env) {
    this.state = state;
    this.env = env;
  }

  /**
   * Predicts the command's effects.
   *
   * @throws RejectedException with the refusal that the leader would give
   */
  public Plan plan(Command<?> command) {
    DryRun simulation = new DryRun(state, env);
    Draft request = decideCommand(command, simulation.context());
    Changes changes = Changes.collect(request, env.apiName());
    simulation.simulate(request, FIRST_SHARE);
    return effects(simulation, simulation.wasBusy())
        .plan(
            env.now().wallClock(),
            changes.title(),
            changes,
            Optional.empty(),
            Optional.empty(),
            simulation::isAvailable);
  }

  /**
   * Predicts the effects of nodes failing or joining.
   *
   * @throws RejectedException if the question is faulty
   */
  public Plan whatIf(WhatIf question, LogMembers log) {
    WhatIf.Nodes nodes = question.resolve(state);
    ManagersLeft managers = ManagersLeft.after(log, nodes.lost());
    DryRun simulation = simulate(nodes, managers);
    return effects(simulation, managers.quorum() && simulation.wasBusy())
        .plan(
            env.now().wallClock(),
            nodes.title(),
            Changes.none(),
            Optional.of(managers),
            nodes.lost().isEmpty()
                ? Optional.empty()
                : Optional.of(OutageAnalysis.of(nodes, simulation.trace(), managers)),
            simulation::isAvailable);
  }

  /**
   * Predicts what stops if one node dies: this one, or each if the reference is empty. All share
   * one budget, so nodes with pinned data and managers go first.
   */
  public Outage.OfNodes outages(String reference, boolean drained, LogMembers log) {
    List<Node> asked =
        reference.isEmpty()
            ? state.nodes().stream().sorted(RISKIEST_FIRST).toList()
            : List.of(References.node(state, reference).orThrow());
    List<Outage> outages = new ArrayList<>();
    for (Node node : asked) {
      WhatIf.Nodes nodes = new WhatIf.Nodes(List.of(node), List.of());
      ManagersLeft managers = ManagersLeft.after(log, drained ? List.of() : nodes.lost());
      outages.add(OutageAnalysis.of(nodes, simulate(nodes, managers).trace(), managers));
      if (outages.size() == MAX_OUTAGES || env.budgetUsed().getAsDouble() >= LAST_START) {
        break;
      }
    }
    return new Outage.OfNodes(outages, asked.size() - outages.size());
  }

  private DryRun simulate(WhatIf.Nodes nodes, ManagersLeft managers) {
    DryRun simulation = new DryRun(state, env);
    Draft request = new Draft(state);
    nodes.decide(request, simulation.context()).orThrow();
    if (managers.quorum()) {
      simulation.simulate(request, FIRST_SHARE);
    } else {
      simulation.applyWithoutLeader(request);
    }
    return simulation;
  }

  /** Decides the command in a real {@link Round}, so that the leader's limits apply. */
  private <R> Draft decideCommand(Command<R> command, DecisionContext context) {
    List<Verdict<R>> answer = new ArrayList<>();
    WaitingCommand<R> waiting =
        new WaitingCommand<>(command, answer::add, Optional.empty(), Long.MAX_VALUE);
    Round round = new Round(new Draft(state), context, env.limits(), new EntrySizes(env.size()));
    CommandQueue queue = new CommandQueue();
    queue.add(CommandQueue.Lane.OTHERS, waiting);
    round.runCommands(queue, List.of());
    waiting.complete();
    answer.forEach(Verdict::orThrow);
    return round.draft();
  }

  private Effects effects(DryRun simulation, boolean needsBaseline) {
    DryRun baseline = new DryRun(state, env);
    if (needsBaseline) {
      baseline.simulateBaseline(simulation.trace().tracked());
    }
    return new Effects(simulation.trace(), baseline.trace());
  }
}
