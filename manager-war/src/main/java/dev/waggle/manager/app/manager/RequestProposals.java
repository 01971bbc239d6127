package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.id.ConsoleSessionId;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * What one request reads and writes. Each of its writes is carried out once, however often another
 * manager has to forward the request, and is noted as the caller's. Confined to the request's
 * thread.
 */
public final class RequestProposals implements Proposals {
  /** This manager, which can tell a write that it has carried out before. */
  public interface Manager extends Proposals {
    /**
     * As {@link Proposals#submit}.
     *
     * @param forwarded names the write if another manager may have sent it
     */
    <R> R submit(Command<R> command, Optional<ForwardedRequest> forwarded);
  }

  /**
   * What the head of a request says.
   *
   * @param id as the forwarding manager's gate wrote it
   * @param actor the caller, if known
   * @param session by which a person asks
   * @param stale the caller wants what this manager itself knows, whoever leads
   */
  public record Facts(
      Optional<String> id,
      Optional<String> actor,
      Optional<ConsoleSessionId> session,
      boolean stale) {}

  private final Manager manager;
  private final Facts facts;
  private final Optional<ForwardedRequest> forwarded;
  private final LongConsumer shown;
  private int writes;

  /**
   * @param shown told the index of the state that a stale read shows
   */
  public RequestProposals(Manager manager, Facts facts, LongConsumer shown) {
    this.manager = manager;
    this.facts = facts;
    this.forwarded = facts.id().flatMap(ForwardedRequest::parse);
    this.shown = shown;
  }

  @Override
  public <R> R submit(Command<R> command) {
    int number = writes++;
    return manager.submit(
        facts.actor().map(actor -> by(actor, command)).orElse(command),
        forwarded.map(r -> r.part(number)));
  }

  private <R> Command<R> by(String actor, Command<R> command) {
    return facts
        .session()
        .map(session -> SessionCommands.inSession(session, actor, command))
        .orElseGet(() -> command.by(actor));
  }

  @Override
  public ClusterState read() {
    return facts.stale() ? stale() : manager.read();
  }

  @Override
  public ClusterState stale() {
    ClusterState known = manager.stale();
    if (facts.stale()) {
      shown.accept(known.appliedIndex());
    }
    return known;
  }
}
