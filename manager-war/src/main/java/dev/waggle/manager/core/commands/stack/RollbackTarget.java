package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.StackContent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Builds a rollback's desired state from a stored revision. Nothing is parsed or pulled. */
final class RollbackTarget {
  private RollbackTarget() {}

  static DesiredStack of(Stack stack, RollbackRequest request) {
    if (request.from().filter(from -> from != stack.newestNumber()).isPresent()) {
      throw new RejectedException(
          Rejection.conflict(
              "revision %s is no longer the newest of stack %s: nothing was rolled back"
                  .formatted(request.from().get(), stack.name())));
    }
    StackRevision target =
        request
            .revision()
            .map(number -> stack.revision(number).orThrow())
            .or(
                () ->
                    stack
                        .newest()
                        .filter(newest -> request.from().isEmpty() && hasDrifted(stack, newest)))
            .or(() -> Stack.lastGood(stack.revisions()))
            .orElseThrow(
                () ->
                    new RejectedException(
                        Rejection.badParameter(
                            "stack "
                                + stack.name()
                                + " has no earlier revision that worked: deploy another file, or remove the stack with \"docker stack rm\"")));
    List<Note> notes =
        new ArrayList<>(List.of(Note.info("data in volumes is not restored, and no job runs")));
    if (!target.hasConverged()) {
      notes.add(Note.warning("revision " + target.number() + " did not converge"));
    }
    StackContent content = target.content();
    content
        .services()
        .forEach(
            spec ->
                UsedPayloads.missing(stack.state(), PayloadReferences.resolved(stack.state(), spec))
                    .ifPresent(
                        missing -> {
                          throw new RejectedException(
                              Rejection.badParameter(
                                  "revision %s cannot be restored: %s. Deploy its files again, or choose another revision"
                                      .formatted(target.number(), missing.reason())));
                        }));
    List<PayloadSpec> payloads =
        content.payloads().stream()
            .flatMap(owned -> StackPayloads.of(stack.state(), owned).stream())
            // Tokens expire, so the newest registry credentials stay.
            .filter(spec -> Labels.registry(spec).isEmpty())
            .toList();
    Set<Optional<String>> usedNetworks =
        content.services().stream()
            .flatMap(spec -> spec.taskNetworks().stream())
            .map(NetworkAttachmentConfig::target)
            .collect(Collectors.toSet());
    return new DesiredStack(
        content.services(),
        content.networks().stream()
            .filter(network -> usedNetworks.contains(network.name()))
            .toList(),
        payloads,
        true,
        target.summary().dialect(),
        target.source(),
        Map.of(),
        notes,
        Optional.of(target),
        BindSources.merge(stack.memory(), Stack.memoryOf(target)).withRules(stack.memory().rules()),
        DataSurvey.NONE,
        List.of(),
        SentLogins.of(request.registryAuth()));
  }

  /** Whether the stack drifted from its newest revision, so that a rollback returns to that. */
  private static boolean hasDrifted(Stack stack, StackRevision newest) {
    return newest.hasConverged()
        && Drift.of(stack, newest).stream()
            .anyMatch(
                change ->
                    Drift.isBeyondScaling(change) && !newest.leftOver().contains(change.name()));
  }
}
