package dev.waggle.manager.core.state;

import dev.waggle.model.object.StackRevision;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What is derived from the stacks' revisions.
 *
 * @param byPayload their keys, by the ids of the secrets and configs that a rollback needs
 */
record RevisionIndex(Index<String, String> byPayload, long bytes) {
  static RevisionIndex empty() {
    return new RevisionIndex(Index.empty(), 0);
  }

  RevisionIndex updated(String key, Optional<StackRevision> before, Optional<StackRevision> after) {
    return new RevisionIndex(
        byPayload.movedAll(key, ids(before), ids(after)),
        bytes
            - before.map(StackRevision::bytes).orElse(0L)
            + after.map(StackRevision::bytes).orElse(0L));
  }

  private static Set<String> ids(Optional<StackRevision> revision) {
    Set<String> ids = new TreeSet<>();
    revision
        .map(StackRevision::content)
        .ifPresent(content -> {
          content.payloads().forEach(payload -> ids.add(payload.id()));
          content.services().forEach(spec -> ids.addAll(PayloadIds.of(spec.taskTemplateOrEmpty())));
        });
    return ids;
  }
}
