package dev.waggle.manager.core.raft;

import java.util.Optional;

/** The leader, as this member sees it. */
public sealed interface Leadership {
  /** This member leads, and the first entry of its term is applied here. */
  record Leading(long term) implements Leadership {}

  /** Another member leads; the raft id is always present. */
  record Following(Optional<String> leader) implements Leadership {}

  /** No leader is known, or this member was elected but has not committed an entry yet. */
  record NoLeader() implements Leadership {}
}
