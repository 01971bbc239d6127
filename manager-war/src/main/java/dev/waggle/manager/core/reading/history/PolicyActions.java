package dev.waggle.manager.core.reading.history;

import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.node.RemovedImages;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the history messages for changes that policies made to a service or node. */
final class PolicyActions {
  private PolicyActions() {}

  static List<String> between(Service before, Service after) {
    List<String> messages = new ArrayList<>();
    after
        .cron()
        .ifPresent(cron -> {
          Schedule schedule = after.policies().cron().orElseThrow();
          List<CronState.Past> previous = before.cron().map(CronState::past).orElse(List.of());
          cron.past().stream()
              .filter(past -> !previous.contains(past))
              .forEach(past -> messages.add(past.text(schedule)));
          if (cron.run().isPresent() && !before.jobStatus().equals(after.jobStatus())) {
            messages.add(FrozenText.RUN_BEGAN.text(schedule.show(cron.run().get().due())));
          }
        });
    after.endedMoves().stream()
        .filter(move -> !before.endedMoves().contains(move))
        .forEach(move -> messages.add(move.text()));
    after.stepSince(before).ifPresent(step -> messages.add(step.text()));
    if (before.isBeyondMax() != after.isBeyondMax() && before.spec().equals(after.spec())) {
      messages.add(
          after.isBeyondMax()
              ? "it needs more replicas than its maximum"
              : "its maximum of replicas is enough again");
    }
    if (before.hold().isPresent()
        && after.hold().isEmpty()
        && before.spec().equals(after.spec())
        && messages.isEmpty()) {
      messages.add("its dependencies are ready");
    }
    return messages;
  }

  static Optional<String> dataMove(Node before, Node after) {
    if (before.move().equals(after.move())) {
      return Optional.empty();
    }
    return after
        .move()
        .map(move -> FrozenText.MOVE.text(move.dataAndTarget()) + " began")
        .or(() ->
            before
                .move()
                .map(move ->
                    FrozenText.MOVE.text(move.dataAndTarget())
                        + (NodePins.has(after, move.data().getFirst().key())
                            ? " was taken back"
                            : " ended")));
  }

  static Optional<String> imageCleanup(Node before, Node after) {
    RemovedImages previous = before.bookkeeping().removedImages().orElse(RemovedImages.NONE);
    return after
        .bookkeeping()
        .removedImages()
        .filter(total -> !total.equals(previous))
        .map(total -> total.since(previous))
        .map(imageCleanup ->
            "removed %s (%s)"
                .formatted(
                    Words.count(imageCleanup.count(), "unused image"),
                    Words.bytes(imageCleanup.bytes())));
  }
}
