package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.RevisionSummary.Origin;
import dev.waggle.model.stack.StackMemory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts what earlier releases have stored, by transactions: converting while decoding would give
 * replicas of two releases different states. A new leader, also that of a restored swarm, repeats
 * it until it changes nothing, before any command or decider runs.
 */
public final class StateUpgrade implements Decider {
  /** Before it a swarm had no ingress network. From it on, a user has removed a missing one. */
  private static final long FORMAT_WITH_NETWORKS = 2;

  /** Before it registry labels were stored unchecked, and had no effect. */
  private static final long FORMAT_WITH_POLICIES = 5;

  @Override
  public void decide(Draft draft, DecisionContext context) {
    draft
        .state()
        .cluster()
        .filter(cluster -> cluster.bookkeeping().format() < Cluster.FORMAT)
        .ifPresent(cluster -> raiseFormat(draft, cluster, context));
    draft.state().stackRevisions().stream()
        .map(StackRevision::stack)
        .distinct()
        .toList()
        .forEach(stack -> fillMemories(draft, stack));
  }

  private static void raiseFormat(Draft draft, Cluster cluster, DecisionContext context) {
    ClusterState state = draft.state();
    long format = cluster.bookkeeping().format();
    if (format < FORMAT_WITH_NETWORKS && state.allocations().ingress().isEmpty()) {
      draft.put(PredefinedNetworks.ingress(context));
    }
    if (format < FORMAT_WITH_POLICIES) {
      state.secrets().stream()
          .filter(secret -> Labels.registry(secret.spec()).isPresent())
          .forEach(secret -> draft.put(withInactiveRegistry(secret, context)));
    }
    // The format says which steps are due. So it follows them in a transaction of its own, since a
    // large one is split, and a leader may fail between the parts.
    if (draft.isUnchanged()) {
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withFormat(Cluster.FORMAT)));
    }
  }

  /** An upgrade alone must not send a secret to a registry, nor to the nodes that pull. */
  private static Secret withInactiveRegistry(Secret secret, DecisionContext context) {
    Map<String, String> labels = new TreeMap<>(secret.spec().labelsOrEmpty());
    labels.put(RegistrySecrets.INACTIVE, labels.remove(Label.REGISTRY.key()));
    return secret.withLabels(labels, context.wallClock());
  }

  private static void fillMemories(Draft draft, String stack) {
    List<String> dropped = List.of();
    for (StackRevision revision : draft.state().revisionsOf(stack).reversed()) {
      StackMemory memory = revision.memory().orElseGet(() -> memoryOf(revision));
      if (memory.dropped().isEmpty()) {
        memory = memory.withDropped(Optional.of(dropped(revision, dropped)));
        draft.put(revision.withMemory(Optional.of(memory)));
      }
      dropped = memory.dropped().orElseThrow();
    }
  }

  /** 0.3 stored no base directories. It took each bind as relative to the project's. */
  private static StackMemory memoryOf(StackRevision revision) {
    Map<String, String> directories = new TreeMap<>();
    revision
        .source()
        .flatMap(kept -> kept.source().directory())
        .ifPresent(directory ->
            revision.content().services().stream()
                .flatMap(spec -> DataClaims.mounted(spec, 1).stream())
                .filter(LocalData::isBind)
                .forEach(bind ->
                    directories.put(ProjectPaths.relative(directory, bind.source()), directory)));
    return StackMemory.NONE.withDirectories(directories);
  }

  /** Up to 0.5 a revision lists only its leftovers, which include what {@code --only} left out. */
  private static List<String> dropped(StackRevision revision, List<String> droppedBefore) {
    if (revision.summary().origin() == Origin.FOUND) {
      return droppedBefore;
    }
    boolean isPartial = revision.source().stream().anyMatch(KeptSource::isPartial);
    return isPartial
        ? droppedBefore.stream().filter(revision.leftOver()::contains).toList()
        : revision.leftOver();
  }
}
