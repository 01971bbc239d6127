package dev.waggle.manager.core.session;

import dev.waggle.dispatch.Paths;
import dev.waggle.manager.core.cluster.StateFormat;
import dev.waggle.manager.core.decision.Command;
import dev.waggle.manager.core.decision.DecisionContext;
import dev.waggle.manager.core.decision.Verdict;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The leader's decisions on links and sessions. Each is one entry of the log. */
public final class SessionCommands {
  /** Links and sessions that a swarm holds at once. */
  public static final int MOST = 200;

  /** The subject of the refusal while a manager runs an older version. */
  public static final String FEATURE = "a stored console session";

  public static final Rejection NO_SESSION =
      new Rejection.ByEngine(
          Rejection.EngineKind.UNAUTHORIZED,
          "no valid session: run \"waggle console\" on a manager, and open the link that it prints");

  public static final Rejection NO_LINK =
      new Rejection.ByEngine(
          Rejection.EngineKind.UNAUTHORIZED,
          "this link has been used or has expired: run \"waggle console\" on a manager for a new one");

  private static final Verdict<Boolean> DONE = Verdict.accepted(true);

  private SessionCommands() {}

  /** The command, with its effects noted as those of whoever asked for the change. */
  public static Command<Boolean> of(SessionChange change) {
    if (change instanceof SessionChange.Link link) {
      return by(link.asker().actor(), (draft, context) -> link(link, draft, context));
    }
    if (change instanceof SessionChange.Open open) {
      return by(open.actor(), (draft, context) -> open(open, draft, context));
    }
    SessionChange.End end = (SessionChange.End) change;
    return by(end.asker().actor(), (draft, context) -> end(end, draft, context));
  }

  private static Command<Boolean> by(String actor, Command<Boolean> command) {
    return command.by(actor);
  }

  private static Verdict<Boolean> link(
      SessionChange.Link link, Draft draft, DecisionContext context) {
    if (draft.state().consoleSessions().contains(link.id())) {
      return DONE;
    }
    LinkTerms terms = link.terms();
    Instant now = context.wallClock();
    if (link.asker().session().isPresent()) {
      Optional<ConsoleSession> asking = administrator(link.asker(), draft, context);
      if (asking.isEmpty()) {
        return Verdict.refused(NO_SESSION);
      }
      if (terms.role() != ConsoleRole.VIEWER) {
        // Otherwise a session could keep its right to write for ever.
        terms = terms.atMost(Duration.between(now, asking.get().expiresAt()));
      }
    }
    Optional<Rejection> older = StateFormat.require(draft, context, FEATURE);
    if (older.isPresent()) {
      return Verdict.refused(older.get());
    }
    draft.state().consoleSessions().stream()
        .filter(one -> !isValid(one, context))
        .toList()
        .forEach(draft::remove);
    if (draft.state().consoleSessions().size() >= MOST) {
      return Verdict.refused(full());
    }
    draft.put(
        terms.link(link.id(), link.codeHash(), link.asker().actor(), now, context.clusterMillis()));
    return DONE;
  }

  /** The refusal of a link beyond {@link #MOST}. */
  public static Rejection full() {
    return new Rejection.ByEngine(
        Rejection.EngineKind.CONFLICT,
        "there are "
            + MOST
            + " console links and sessions already: end some in the console's settings, or all with DELETE "
            + Paths.CONSOLE_SESSIONS
            + " on the API socket");
  }

  private static Verdict<Boolean> open(
      SessionChange.Open open, Draft draft, DecisionContext context) {
    Optional<String> proof = Optional.of(open.proofHash());
    Optional<ConsoleSession> link =
        valid(open.id(), draft, context)
            .filter(one -> !one.isOpened() || one.proofHash().equals(proof));
    link.ifPresent(one -> draft.put(one.withProofHash(proof)));
    return link.isPresent() ? DONE : Verdict.refused(NO_LINK);
  }

  private static Verdict<Boolean> end(SessionChange.End end, Draft draft, DecisionContext context) {
    List<ConsoleSession> ended =
        draft.state().consoleSessions().stream()
            .filter(one -> end.id().map(one.id()::equals).orElse(true))
            .toList();
    Optional<ConsoleSessionId> own = end.asker().session();
    boolean ofOthers = own.isPresent() && !own.equals(end.id()) && !ended.isEmpty();
    if (ofOthers && administrator(end.asker(), draft, context).isEmpty()) {
      return Verdict.refused(NO_SESSION);
    }
    ended.forEach(draft::remove);
    return DONE;
  }

  /** Checked here again: the manager that serves the person may not know that the session ended. */
  private static Optional<ConsoleSession> administrator(
      Asker asker, Draft draft, DecisionContext context) {
    return asker
        .session()
        .flatMap(id -> valid(id, draft, context))
        .filter(one -> one.isOpened() && one.role() == ConsoleRole.ADMINISTRATOR);
  }

  private static Optional<ConsoleSession> valid(
      ConsoleSessionId id, Draft draft, DecisionContext context) {
    return draft.state().consoleSessions().get(id).filter(one -> isValid(one, context));
  }

  private static boolean isValid(ConsoleSession session, DecisionContext context) {
    return context.clusterMillis() < session.expiresMillis()
        && session.isValidAt(context.wallClock());
  }
}
