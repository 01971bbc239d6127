package dev.waggle.manager.adapter.rest.openapi;

import dev.waggle.manager.core.commands.session.SessionSummary;
import dev.waggle.manager.core.commands.session.SignIn;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.protocol.Paths;

/** The OpenAPI description of the console's sign-in links and sessions. */
final class SessionOperations {
  private SessionOperations() {}

  static void addTo(OpenApi api) {
    api.section(
        "Console sessions",
        "Links to the console and their sessions. On the console's port every other request needs the session's cookie and its key in X-Waggle-Key.");
    api.post(
            Paths.CONSOLE_LINKS,
            "createLink",
            "Creates a link that opens one session. Role is viewer, operator or administrator. Without a leader the link is view-only and known to this manager alone. Only the API socket and administrators may ask.")
        .takes(LinkRequest.class)
        .mayAnswer(409, "There are too many links and sessions.")
        .answers(201, api.schema(LinkGrant.class));
    api.post(
            Paths.CONSOLE_SESSION,
            "openLink",
            "Opens a link. The answer sets the cookie and has the Key.")
        .takes(SignIn.class)
        .mayAnswer(401, "The link has been used or has expired.")
        .answers(201, api.schema(SessionSummary.class));
    api.get(
            Paths.CONSOLE_SESSION,
            "showOwnSession",
            "Shows the caller's session. It needs no leader.")
        .answers(SessionSummary.class);
    api.delete(
            Paths.CONSOLE_SESSION,
            "signOut",
            "Ends the caller's session. The links and sessions that it made stay.")
        .answersNothing(204);
    api.get(
            Paths.CONSOLE_SESSIONS,
            "listSessions",
            "Lists the links and sessions that this manager knows, the newest first. Made has those that end with each.")
        .lists(SessionSummary.class);
    api.delete(
            Paths.CONSOLE_SESSIONS,
            "endAllSessions",
            "Ends all links and sessions, also the caller's.")
        .answersNothing(204);
    api.delete(
            Paths.CONSOLE_SESSIONS + "/{id}",
            "endSession",
            "Ends a link or a session, named by its whole id, and all that it made: those in its Made. The id may also be one in Makers that is gone. Streams close on all managers.")
        .flag("keep-made", "Keeps the links and sessions that it made.")
        .answersNothing(204);
    api.post(
            Paths.CONSOLE_CHANGES,
            "storeSessionChange",
            "Stores a change of the sessions for another manager. Not for clients.")
        .takes(Operation.JSON, Shapes.OBJECT)
        .answersNothing(204);
  }
}
