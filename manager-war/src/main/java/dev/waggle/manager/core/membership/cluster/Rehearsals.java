package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.object.Cluster;
import java.util.Optional;

/** The messages of a swarm that was created by {@code waggle restore --rehearse}. */
public final class Rehearsals {
  private static final String HOW_TO_END =
      "End it with \"docker swarm leave --force\". To restore in earnest, then run \"waggle restore\" without --rehearse.";

  public static final String NOTICE =
      "This swarm is a rehearsal of a restore. It starts no task and calls no node, and its tasks are shown as the backup has them. "
          + HOW_TO_END;

  private Rehearsals() {}

  /** The {@link #NOTICE}; empty in any other swarm. */
  public static Optional<String> notice(ClusterState state) {
    return state.cluster().filter(Cluster::isRehearsal).map(_ -> NOTICE);
  }

  public static Rejection refusal(String consequence) {
    return Rejection.failedPrecondition(
        "this swarm is a rehearsal of a restore, so " + consequence + ". " + HOW_TO_END);
  }
}
