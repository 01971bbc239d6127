package dev.waggle.manager.core.commands.session;

import dev.waggle.model.id.ConsoleSessionId;
import java.util.Optional;

/**
 * A change of the stored sessions, as the manager that serves the console sends it to the leader.
 * That manager makes the secrets and sends only their hashes. Each change may be sent twice.
 */
public sealed interface SessionChange {
  /** The body of the request. */
  record RequestBody(SessionChange change) {}

  record Link(ConsoleSessionId id, LinkTerms terms, String codeHash, Requester requester)
      implements SessionChange {}

  /**
   * The opening of a link.
   *
   * @param actor the user's name and the serving manager, for the history
   */
  record Open(ConsoleSessionId id, String proofHash, String actor) implements SessionChange {}

  /**
   * The end of sessions and links.
   *
   * @param id empty for all
   * @param keepMade whether to keep the links and sessions that it created
   */
  record End(Optional<ConsoleSessionId> id, Requester requester, Optional<Boolean> keepMade)
      implements SessionChange {
    /** Uses the default: derived sessions are kept only if a session ends itself. */
    public End(Optional<ConsoleSessionId> id, Requester requester) {
      this(id, requester, Optional.empty());
    }

    boolean keepsMade() {
      return keepMade.orElse(id.equals(requester.session()));
    }
  }
}
