package dev.waggle.manager.core.view;

import dev.waggle.manager.core.orchestrator.TaskFactory;
import dev.waggle.manager.core.schedule.NodeChecks;
import dev.waggle.manager.core.view.survey.Attempt;
import dev.waggle.manager.core.view.survey.Health;
import dev.waggle.manager.core.view.survey.NodeHealth;
import dev.waggle.manager.core.view.survey.ServiceHealth;
import dev.waggle.manager.core.view.survey.SlotChain;
import dev.waggle.manager.core.view.survey.Survey;
import dev.waggle.manager.core.view.survey.Waiting;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Why a service does not run as wanted, and what would help.
 *
 * @param nodes whether each would take one more task
 * @param slots its tasks that do not run, or that follow a failure
 */
public record ServiceReport(
    long index,
    Ref service,
    Health health,
    String summary,
    Optional<String> why,
    List<String> help,
    List<NodeAnswer> nodes,
    int moreNodes,
    List<TasksView.Row> slots,
    int moreSlots) {
  private static final int NODES = 200;
  private static final int SLOTS = 50;

  /** One node's answer. */
  public record NodeAnswer(Ref node, boolean accepts, String text) {}

  static ServiceReport of(Survey survey, ServiceHealth service) {
    RetainedSpec spec = TaskFactory.retainedSpec(service.service());
    Function<Node, Optional<NodeChecks.Refused>> check = survey.checks().of(spec);
    List<NodeAnswer> nodes =
        survey.nodes().stream()
            .limit(NODES)
            .map(NodeHealth::node)
            .map(
                node ->
                    check
                        .apply(node)
                        .map(
                            refused ->
                                new NodeAnswer(
                                    Ref.of(node),
                                    false,
                                    Waiting.answer(
                                        survey, spec.taskTemplate().reservations(), refused)))
                        .orElseGet(() -> new NodeAnswer(Ref.of(node), true, "has room for a task")))
            .toList();
    List<Attempt> notable =
        service.attempts().stream()
            .filter(
                attempt ->
                    attempt.isCurrent()
                        && (!attempt.health().isAsWanted()
                            || !SlotChain.mishaps(survey.state(), attempt).isEmpty()))
            .sorted(Comparator.comparing(Attempt::health))
            .toList();
    return new ServiceReport(
        survey.index(),
        new Ref(service.service().key(), service.name()),
        service.health(),
        service.summary(),
        service.why(),
        service.waiting().map(Waiting::help).orElse(List.of()),
        nodes,
        survey.nodes().size() - nodes.size(),
        notable.stream()
            .limit(SLOTS)
            .map(attempt -> TasksView.row(survey, service, attempt))
            .toList(),
        Math.max(0, notable.size() - SLOTS));
  }
}
