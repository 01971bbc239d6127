package dev.waggle.manager.core.commands.session;

import dev.waggle.model.id.ConsoleSessionId;
import java.util.Optional;

/**
 * A change of the stored sessions, as the manager that serves the console sends it to the leader.
 * That manager makes the secrets and sends only their hashes. Each change may be sent twice.
 */
public sealed interface SessionChange {
  /** The body of the request. */
  record Sent(SessionChange change) {}

  /** A new link. */
  record Link(ConsoleSessionId id, LinkTerms terms, String codeHash, Asker asker)
      implements SessionChange {}

  /**
   * The opening of a link.
   *
   * @param actor the person, at the manager that serves them
   */
  record Open(ConsoleSessionId id, String proofHash, String actor) implements SessionChange {}

  /**
   * The end of sessions and links.
   *
   * @param id empty for all
   * @param keepMade whether the links and sessions that it made stay; an older manager does not say
   */
  record End(Optional<ConsoleSessionId> id, Asker asker, Optional<Boolean> keepMade)
      implements SessionChange {
    /** One that keeps what the session made only if the session signs out. */
    public End(Optional<ConsoleSessionId> id, Asker asker) {
      this(id, asker, Optional.empty());
    }

    boolean keepsMade() {
      return keepMade.orElse(id.equals(asker.session()));
    }
  }
}
