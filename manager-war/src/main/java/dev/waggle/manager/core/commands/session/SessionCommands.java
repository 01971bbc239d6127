package dev.waggle.manager.core.commands.session;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Commands on the console's login links and sessions. Each is one log entry. */
public final class SessionCommands {
  /** The maximum number of links and sessions in a swarm. */
  public static final int MAX_SESSIONS = 200;

  public static final Rejection NO_SESSION =
      new Rejection.ByEngine(
          Rejection.EngineKind.UNAUTHORIZED,
          "no valid session: run \"waggle console\" on a manager, and open the link that it prints");

  public static final Rejection NO_LINK =
      new Rejection.ByEngine(
          Rejection.EngineKind.UNAUTHORIZED,
          "this link has been used or has expired: run \"waggle console\" on a manager for a new one");

  private static final Rejection TOO_DEEP =
      new Rejection.ByEngine(
          Rejection.EngineKind.CONFLICT,
          "this session is the last of a chain of "
              + LinkCreators.MAX_CHAIN_LENGTH
              + " invitations: run \"waggle console\" on a manager for the link");

  private static final Verdict<Boolean> DONE = Verdict.accepted(true);

  private SessionCommands() {}

  /** Returns the command for the change, attributed to its caller. */
  public static Command<Boolean> of(SessionChange change) {
    return switch (change) {
      case SessionChange.Link link ->
          attributed(
              link.requester().actor(),
              link.requester().session(),
              (draft, context) -> createLink(link, draft, context));
      case SessionChange.Open open ->
          attributed(
              open.actor(), Optional.of(open.id()), (draft, context) -> open(open, draft, context));
      case SessionChange.End end ->
          attributed(
              end.requester().actor(),
              end.requester().session(),
              (draft, context) -> end(end, draft, context));
    };
  }

  private static Command<Boolean> attributed(
      String actor, Optional<ConsoleSessionId> session, Command<Boolean> command) {
    return (draft, context) -> command.by(actorName(actor, session, draft)).decide(draft, context);
  }

  /**
   * Attributes a command to a console user and the session's makers. It is refused if the session
   * has ended while the request waited.
   *
   * @param actor the user's name and host, from the gate
   */
  public static <R> Command<R> inSession(ConsoleSessionId id, String actor, Command<R> command) {
    return new Command<>() {
      @Override
      public Verdict<R> decide(Draft draft, DecisionContext context) {
        return validSession(id, draft, context)
            .map(session ->
                command.by(LinkCreators.actorName(actor, session)).decide(draft, context))
            .orElseGet(() -> Verdict.refused(NO_SESSION));
      }

      @Override
      public Optional<R> replayResult(String result) {
        return command.replayResult(result);
      }
    };
  }

  private static String actorName(String actor, Optional<ConsoleSessionId> session, Draft draft) {
    return session
        .flatMap(draft.state().consoleSessions()::get)
        .map(stored -> LinkCreators.actorName(actor, stored))
        .orElse(actor);
  }

  private static Verdict<Boolean> createLink(
      SessionChange.Link link, Draft draft, DecisionContext context) {
    if (draft.state().consoleSessions().contains(link.id())) {
      return DONE;
    }
    LinkTerms terms = link.terms();
    Instant now = context.wallClock();
    Optional<ConsoleSession> caller = administrator(link.requester(), draft, context);
    if (link.requester().session().isPresent()) {
      if (caller.isEmpty()) {
        return Verdict.refused(NO_SESSION);
      }
      if (LinkCreators.of(caller.get()).size() >= LinkCreators.MAX_CHAIN_LENGTH) {
        return Verdict.refused(TOO_DEEP);
      }
      if (terms.role() != ConsoleRole.VIEWER) {
        // Otherwise a session could keep its right to write for ever.
        terms = terms.atMost(Duration.between(now, caller.get().expiresAt()));
      }
    }
    draft.state().consoleSessions().stream()
        .filter(one -> !isValid(one, context))
        .toList()
        .forEach(draft::remove);
    if (draft.state().consoleSessions().size() >= MAX_SESSIONS) {
      return Verdict.refused(limitReached());
    }
    String createdBy = actorName(link.requester().actor(), link.requester().session(), draft);
    ConsoleSession made =
        terms.newLink(link.id(), link.codeHash(), createdBy, now, context.clusterMillis());
    draft.put(caller.map(maker -> LinkCreators.withMaker(maker, made)).orElse(made));
    return DONE;
  }

  public static Rejection limitReached() {
    return new Rejection.ByEngine(
        Rejection.EngineKind.CONFLICT,
        "there are "
            + MAX_SESSIONS
            + " console links and sessions already: end some in the console's settings, or with \"waggle console end\"");
  }

  private static Verdict<Boolean> open(
      SessionChange.Open open, Draft draft, DecisionContext context) {
    Optional<String> proof = Optional.of(open.proofHash());
    Optional<ConsoleSession> link =
        validSession(open.id(), draft, context)
            .filter(one -> !one.isOpened() || one.proofHash().equals(proof));
    link.ifPresent(one -> draft.put(one.withProofHash(proof)));
    return link.isPresent() ? DONE : Verdict.refused(NO_LINK);
  }

  private static Verdict<Boolean> end(SessionChange.End end, Draft draft, DecisionContext context) {
    List<ConsoleSession> ended = sessionsToEnd(end, draft.state());
    Optional<ConsoleSessionId> ownId = end.requester().session();
    boolean endsOthers =
        ownId.isPresent() && ended.stream().anyMatch(one -> !one.id().equals(ownId.get()));
    if (endsOthers && administrator(end.requester(), draft, context).isEmpty()) {
      return Verdict.refused(NO_SESSION);
    }
    ended.forEach(draft::remove);
    return DONE;
  }

  private static List<ConsoleSession> sessionsToEnd(SessionChange.End end, ClusterState state) {
    if (end.id().isEmpty()) {
      return state.consoleSessions().stream().toList();
    }
    ConsoleSessionId id = end.id().get();
    Optional<ConsoleSession> target = state.consoleSessions().get(id);
    List<ConsoleSession> made =
        end.keepsMade()
            ? List.of()
            : LinkCreators.madeBy(id, target, state.consoleSessions().stream());
    return Stream.concat(target.stream(), made.stream()).toList();
  }

  /** Returns the caller's administrator session. The forwarding manager's check may be stale. */
  private static Optional<ConsoleSession> administrator(
      Requester requester, Draft draft, DecisionContext context) {
    return requester
        .session()
        .flatMap(id -> validSession(id, draft, context))
        .filter(one -> one.isOpened() && one.role() == ConsoleRole.ADMINISTRATOR);
  }

  private static Optional<ConsoleSession> validSession(
      ConsoleSessionId id, Draft draft, DecisionContext context) {
    return draft.state().consoleSessions().get(id).filter(one -> isValid(one, context));
  }

  private static boolean isValid(ConsoleSession session, DecisionContext context) {
    return context.clusterMillis() < session.expiresMillis()
        && session.isValidAt(context.wallClock());
  }
}
