package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.values.GitHead;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps an older commit from replacing a newer one, as when an old CI job is run again. */
record OlderCommit(Stack stack, Optional<GitHead> head) {
  /** After {@code --only} the services have different commits, so only the changed ones count. */
  void check(DesiredStack wanted, List<StackPlan.Change> changes) {
    Stream<String> services =
        changes.stream()
            .flatMap(change ->
                change.type().equals("service")
                    ? Stream.of(change.name())
                    : wanted.services().stream().map(ServiceSpec::nameOrEmpty));
    services
        .flatMap(service -> deployed(service).stream())
        .filter(this::isNewer)
        .findFirst()
        .ifPresent(newer -> {
          throw RejectedException.badParameter(
              "the commit %s is older than the deployed %s, so nothing was changed: deploy the newest commit. To go back, add --allow-older"
                  .formatted(head.orElseThrow().commit().shortId(), newer.shortId()));
        });
  }

  /** Files without a commit, such as the console's, follow the deployed one. */
  Optional<KeptSource> toStore(DesiredStack wanted, Instant now) {
    if (head.filter(one -> !one.commit().id().matches("\\p{XDigit}{40,64}")).isPresent()) {
      throw RejectedException.badParameter("Head: give the full id of a commit");
    }
    Optional<GitHead.Commit> commit =
        deployed("")
            .filter(one -> head.isEmpty() || isNewer(one))
            .or(() -> head.map(GitHead::commit))
            // A wrong clock must not block the commits that follow.
            .map(one -> one.time().isAfter(now) ? new GitHead.Commit(one.id(), now) : one);
    return wanted
        .source()
        .map(files -> wanted.target().isPresent() ? files : files.withCommit(commit));
  }

  private boolean isNewer(GitHead.Commit deployed) {
    return head.filter(own -> !own.allowOlder() && own.isOlderThan(deployed)).isPresent();
  }

  private Optional<GitHead.Commit> deployed(String service) {
    return stack
        .newest()
        .flatMap(newest -> stack.originOf(newest, service))
        .flatMap(StackRevision::source)
        .flatMap(KeptSource::commit);
  }
}
