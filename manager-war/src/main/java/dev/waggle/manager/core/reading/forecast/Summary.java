package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The sentences with which a plan begins, and the label of its button. */
final class Summary {
  private final Effects effects;
  private final Changes changes;
  private final Optional<ManagersLeft> managers;
  private final int start;
  private final int stop;
  private final int replaced;

  /** Whether tasks are replaced because their nodes change, and no service does. */
  private final boolean isMove;

  Summary(Effects effects, Changes changes, Optional<ManagersLeft> managers) {
    this.effects = effects;
    this.changes = changes;
    this.managers = managers;
    start = effects.startCount();
    stop = effects.stopCount();
    replaced =
        effects.services().stream()
            .flatMap(effect -> effect.moves().stream())
            .mapToInt(taskSlot -> Math.min(taskSlot.starts().size(), taskSlot.stops().size()))
            .sum();
    isMove =
        effects.services().stream()
            .noneMatch(e -> effects.withRequest().isInRequest(e.service().id()));
  }

  List<String> sentences() {
    List<String> sentences = new ArrayList<>();
    if (managers.filter(left -> !left.quorum()).isPresent()) {
      sentences.add("Without a quorum no task is rescheduled, and nothing can be changed.");
      sentences.add(
          Words.count(stop, "task", "stops", "stop") + ". Tasks on other nodes keep running.");
      return sentences;
    }
    addTaskCounts(sentences);
    if (replaced > 0 && effects.minRunning() > 0) {
      int before = effects.services().stream().mapToInt(ServiceEffect::runningBefore).sum();
      sentences.add(
          "Never fewer than %s of %s %s."
              .formatted(
                  effects.minRunning(), before, Words.form(effects.minRunning(), "runs", "run")));
    }
    return sentences;
  }

  private void addTaskCounts(List<String> sentences) {
    if (replaced > 0) {
      sentences.add(
          isMove
              ? Words.count(replaced, "task", "moves to another node.", "move to other nodes.")
              : Words.count(replaced, "task", "is", "are") + " replaced" + paceText() + ".");
    }
    String more = replaced > 0 ? "more task" : "task";
    if (start > replaced) {
      sentences.add(Words.count(start - replaced, more, "starts.", "start."));
    }
    if (stop > replaced) {
      sentences.add(Words.count(stop - replaced, more, "stops.", "stop."));
    }
    if (start == 0 && stop == 0 && effects.ending() == ForecastTrace.Ending.OUT_OF_BUDGET) {
      sentences.add("There was no time to find out which tasks start or stop.");
    } else if (start == 0 && stop == 0) {
      boolean isNothing =
          managers.isEmpty() && changes.rows().isEmpty() && effects.pendingCount() == 0;
      sentences.add(isNothing ? "Nothing changes." : "No task starts or stops.");
    }
    if (effects.pendingCount() > 0) {
      boolean held =
          effects.services().stream()
              .flatMap(effect -> effect.waiting().stream())
              .anyMatch(Scheduler::isHeld);
      sentences.add(
          Words.count(effects.pendingCount(), "task")
              + (held ? " would be pending." : " would be pending, without a node."));
    }
    long pendingAnyway = stillWaiting();
    if (pendingAnyway > 0) {
      sentences.add(
          Words.count(pendingAnyway, "task", "that is", "that are")
              + " pending now would stay so.");
    }
  }

  /** Counts the tasks that stay pending. If nodes are added, all services are counted. */
  private long stillWaiting() {
    ForecastTrace requested = effects.withRequest();
    boolean addsNodes = requested.latest().nodes().size() > requested.initial().nodes().size();
    return addsNodes
        ? requested.latest().unassignedTasks().stream().filter(ServiceTrace::isPending).count()
            - effects.pendingCount()
        : effects.services().stream().mapToLong(ServiceEffect::waitingAnyway).sum();
  }

  private String paceText() {
    List<ServiceEffect> rolling =
        effects.services().stream()
            .filter(effect -> effect.moves().stream().anyMatch(Moves::isReplacement))
            .toList();
    if (replaced == 1 || rolling.size() != 1 || rolling.getFirst().service().spec().isJob()) {
      return "";
    }
    long atOnce = rolling.getFirst().trace().parallelism();
    if (atOnce >= replaced) {
      return ", all at once";
    }
    return ", " + (atOnce == 1 ? "one" : atOnce) + " at a time";
  }

  /** Returns the button's label: "Start 3 tasks" if one verb covers the plan, else the title. */
  String action() {
    String requested = changes.isSingle() ? changes.title() : "Apply " + changes.title();
    if (changes.has(Changes.REMOVE)
        || changes.has(Changes.CREATE)
        || effects.pendingCount() > 0
        || effects.ending() == ForecastTrace.Ending.OUT_OF_BUDGET) {
      return requested;
    }
    if (replaced > 0) {
      return start == stop
          ? (isMove ? "Move " : "Replace ") + Words.count(start, "task")
          : requested;
    }
    if (isMove || (start > 0) == (stop > 0)) {
      return requested;
    }
    return (start > 0 ? "Start " : "Stop ") + Words.count(start + stop, "task");
  }
}
