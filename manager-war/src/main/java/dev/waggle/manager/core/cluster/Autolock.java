package dev.waggle.manager.core.cluster;

import dev.waggle.dispatch.JoinRequest;
import dev.waggle.manager.core.decision.Command;
import dev.waggle.manager.core.decision.DecisionContext;
import dev.waggle.manager.core.decision.Verdict;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.ClusterSpec;
import dev.waggle.model.spec.EncryptionConfig;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The swarm's side of autolock: whether there is an unlock key, and which. A manager of an older
 * version would keep that key, and all else, open on its disk: so the two never meet.
 */
public final class Autolock {

  private Autolock() {}

  /** For a swarm whose only manager is the one that asks. A key that is there stays. */
  public static Command<ClusterId> switchOn(String key) {
    return (draft, context) ->
        ClusterCommands.withCluster(
            draft,
            cluster -> {
              draft.put(
                  with(cluster, cluster.bookkeeping().unlockKey().or(() -> Optional.of(key)))
                      .withUpdatedAt(context.wallClock()));
              return Verdict.accepted(cluster.id());
            });
  }

  /** The cluster after an update. A rotation without autolock means nothing, as with Docker. */
  static Cluster updated(Cluster cluster, boolean on, boolean rotate, DecisionContext context) {
    Optional<String> kept = cluster.bookkeeping().unlockKey().filter(key -> !rotate);
    return with(
        cluster,
        on ? kept.or(() -> Optional.of(UnlockKeys.fresh(context::freshId))) : Optional.empty());
  }

  private static Cluster with(Cluster cluster, Optional<String> key) {
    EncryptionConfig config = new EncryptionConfig(Optional.of(key.isPresent()), Extra.NONE);
    return cluster
        .withSpec(cluster.spec().withEncryptionConfig(config))
        .withBookkeeping(cluster.bookkeeping().withUnlockKey(key));
  }

  /** Why the swarm cannot have this spec; empty if it can. */
  static Optional<Rejection> refusal(ClusterState state, ClusterSpec sent) {
    return sent.autoLockManagers() && !isOn(state)
        ? ofOlder(
            state.nodes().stream()
                .filter(
                    node ->
                        node.role() == Role.MANAGER || node.spec().wantedRole() == Role.MANAGER))
        : Optional.empty();
  }

  /** Why the node cannot be given that role; empty if it can. */
  public static Optional<Rejection> refusal(ClusterState state, Node node, Role wanted) {
    return isOn(state) && wanted == Role.MANAGER && node.spec().wantedRole() != wanted
        ? ofOlder(Stream.of(node))
        : Optional.empty();
  }

  /** Why the machine cannot join in that role; empty if it can. Older versions do not greet. */
  public static Optional<Rejection> refusal(ClusterState state, JoinRequest request, Role role) {
    return isOn(state) && role == Role.MANAGER && request.greeting().isEmpty()
        ? Optional.of(
            Rejection.failedPrecondition(
                "this swarm has autolock, which the version of this node does not know: upgrade it, or join as a worker"))
        : Optional.empty();
  }

  private static boolean isOn(ClusterState state) {
    return state.cluster().flatMap(cluster -> cluster.bookkeeping().unlockKey()).isPresent();
  }

  /** Autolock came with the version that reports what it trusts. */
  private static Optional<Rejection> ofOlder(Stream<Node> nodes) {
    List<String> older =
        nodes
            .filter(node -> node.bookkeeping().trust().isEmpty())
            .map(node -> node.hostname().isEmpty() ? node.id().value() : node.hostname())
            .sorted()
            .toList();
    return older.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Rejection.failedPrecondition(
                "autolock needs managers of a version that has it, and these nodes have not reported one: "
                    + String.join(", ", older)
                    + "; upgrade and start them, or let them be workers"));
  }
}
