package dev.waggle.manager.core.commands.session;

import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import java.util.List;

/**
 * Manages the console's login links and sessions on behalf of one request's caller. Every call may
 * block, and throws {@code RejectedException} to refuse.
 */
public interface ConsoleLogins {
  /** A session that was just opened, with the value for the {@code Set-Cookie} header. */
  record Opened(SessionSummary session, String setCookie) {
    @Override
    public String toString() {
      return "Opened[***]";
    }
  }

  /** Creates a login link, and opens the console's port on this manager. */
  LinkGrant createLink(LinkRequest request);

  Opened open(SignIn request);

  SessionSummary callerSession();

  /** All links and sessions that this manager knows, the newest first. */
  List<SessionSummary> list();

  /**
   * Ends a link or a session. The id may also be that of an ended session that created others.
   *
   * @param keepDerived whether to keep the links and sessions that it created
   */
  void end(String id, boolean keepDerived);

  void endAll();
}
