package dev.waggle.manager.app.console;

import dev.waggle.manager.core.commands.session.LinkCreators;
import dev.waggle.manager.core.commands.session.Requester;
import dev.waggle.manager.core.commands.session.SessionChange;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.ConsoleSession;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One request to end console sessions, and those derived from them through login links. */
final class SessionEnding {
  /** Several, because sessions can create new links while they are being ended one by one. */
  private static final int ROUNDS = 3;

  private final LoginService.Parts parts;
  private final KnownSessions sessions;
  private final Requester caller;

  SessionEnding(LoginService.Parts parts, Requester caller) {
    this.parts = parts;
    this.sessions = parts.sessions();
    this.caller = caller;
  }

  void end(String id, boolean keepDerived) {
    ClusterState before = parts.state().get();
    ConsoleSessionId target =
        sessions
            .all()
            .flatMap(one -> Stream.concat(Stream.of(one.id()), LinkCreators.of(one).stream()))
            .filter(candidate -> candidate.value().equals(id))
            .findFirst()
            .orElseThrow(() -> new RejectedException(notFound(id)));
    if (sessions.isLocal(target)) {
      sessions.endLocal(target::equals);
      return;
    }
    Optional<ConsoleSession> parent = before.consoleSessions().get(target);
    parts
        .leader()
        .accept(new SessionChange.End(Optional.of(target), caller, Optional.of(keepDerived)));
    awaitEnded(List.of(target));
    if (!keepDerived) {
      endEach(() ->
          LinkCreators.madeBy(target, parent, sessions.all()).stream()
              .map(ConsoleSession::id)
              .toList());
    }
  }

  private Rejection notFound(String id) {
    Rejection plain = Rejection.notFound("session", id);
    return sessions.all().noneMatch(LinkCreators::hasUnknownMakers)
        ? plain
        : new Rejection.ByEngine(
            Rejection.EngineKind.NOT_FOUND,
            plain.message()
                + ", but it may have made sessions whose makers an older version did not store:"
                + " if it was stolen, run \"waggle console end all\"");
  }

  /** Ends the derived sessions one by one, because an older leader does not cascade. */
  private void endEach(Supplier<List<ConsoleSessionId>> remaining) {
    // The leader has just authorized the caller, whose own session may have ended since.
    Requester authorized = new Requester(caller.actor(), Optional.empty());
    List<ConsoleSessionId> ids = remaining.get();
    for (int round = 0; round < ROUNDS && !ids.isEmpty(); round++) {
      ids.forEach(id ->
          parts
              .leader()
              .accept(new SessionChange.End(Optional.of(id), authorized, Optional.of(true))));
      awaitEnded(ids);
      List<ConsoleSessionId> endedIds = ids;
      ids = remaining.get().stream().filter(id -> !endedIds.contains(id)).toList();
    }
    if (!ids.isEmpty()) {
      throw new RejectedException(
          Rejection.unavailable(
              "the session has ended, but those that it made keep making links: end all sessions"));
    }
  }

  void endAll() {
    sessions.endLocal(_ -> true);
    ClusterState before = parts.state().get();
    // A swarm of an older format has no sessions, and its leader may not know the request.
    if (Features.isEnabled(before, Feature.CONSOLE_SESSIONS)) {
      parts.leader().accept(new SessionChange.End(Optional.empty(), caller));
    }
    awaitEnded(before.consoleSessions().stream().map(ConsoleSession::id).toList());
  }

  private void awaitEnded(List<ConsoleSessionId> ids) {
    LoginService.await(() -> ids.stream().allMatch(id -> sessions.find(id).isEmpty()));
  }
}
