package dev.waggle.manager.core.commands.session;

import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A link or a session as the API shows it.
 *
 * @param expiresAt of the session or, until it is opened, of the link
 * @param local whether only this manager knows it, and only until it stops
 * @param makers the chain of sessions that created it, oldest first; they may have ended
 * @param made the links and sessions that end with it
 * @param hostname of the manager that answers
 * @param key the secret that accompanies the cookie; returned only when the link is opened
 */
@RecordBuilder
public record SessionSummary(
    ConsoleSessionId id,
    String name,
    ConsoleRole role,
    Instant createdAt,
    String createdBy,
    Instant expiresAt,
    boolean opened,
    boolean local,
    List<ConsoleSessionId> makers,
    List<ConsoleSessionId> made,
    String hostname,
    Optional<String> key)
    implements SessionSummaryBuilder.With {

  public SessionSummary {
    makers = List.copyOf(makers);
    made = List.copyOf(made);
  }

  /** Summarizes a session. In a creator like {@code uid 0 @ NODE}, shows the host name. */
  public static SessionSummary of(ConsoleSession session, ClusterState state, String hostname) {
    return new SessionSummary(
        session.id(),
        session.name(),
        session.role(),
        session.createdAt(),
        Texts.withHostname(state, session.createdBy()),
        session.expiresAt(),
        session.isOpened(),
        !state.consoleSessions().contains(session.id()),
        LinkCreators.of(session),
        LinkCreators.madeBy(session.id(), Optional.of(session), state.consoleSessions().stream())
            .stream()
            .map(ConsoleSession::id)
            .toList(),
        hostname,
        Optional.empty());
  }

  @Override
  public String toString() {
    return "SessionSummary[" + id + ", " + name + ", ***]";
  }
}
