package dev.waggle.manager.core.commands.session;

import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import java.util.List;

/**
 * What this manager does for the caller of one request about links and sessions. Every call may
 * block, and throws {@code RejectedException} to refuse.
 */
public interface ConsoleLogins {
  /**
   * A session that was just opened.
   *
   * @param setCookie the value of the header of that name
   */
  record Opened(SessionSummary session, String setCookie) {
    @Override
    public String toString() {
      return "Opened[***]";
    }
  }

  /** Creates a link, and opens this manager's listener for it. */
  LinkGrant link(LinkRequest request);

  Opened open(SignIn request);

  /** The caller's session. */
  SessionSummary own();

  /** All links and sessions that this manager knows, the newest first. */
  List<SessionSummary> list();

  /**
   * Ends a link or a session. The id may also be that of a maker which is gone.
   *
   * @param keepMade whether the links and sessions that it made stay
   */
  void end(String id, boolean keepMade);

  void endAll();
}
