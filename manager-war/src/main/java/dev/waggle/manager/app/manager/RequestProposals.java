package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.commands.stackkey.KeyRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.model.id.ConsoleSessionId;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The {@link Proposals} of one request. Each write is applied once, even if another manager
 * forwards the request repeatedly, and is attributed to the caller. Not thread-safe.
 */
public final class RequestProposals implements Proposals {
  /** The local manager, which deduplicates forwarded writes. */
  public interface Manager extends Proposals {
    /**
     * As {@link Proposals#submit}.
     *
     * @param forwarded names the write if another manager may have sent it
     */
    <R> R submit(Command<R> command, Optional<ForwardedRequest> forwarded);
  }

  /**
   * The values from a request's headers.
   *
   * @param id the request id set by the forwarding manager
   * @param actor the caller, if known
   * @param session the caller's console session, if any
   * @param key the caller's key, if it is for one stack
   * @param stale whether to read this manager's local state instead of the leader's
   */
  public record Facts(
      Optional<String> id,
      Optional<String> actor,
      Optional<ConsoleSessionId> session,
      Optional<StackKey> key,
      boolean stale) {}

  private final Manager manager;
  private final Facts facts;
  private final Optional<ForwardedRequest> forwarded;
  private final LongConsumer onStaleRead;
  private int writes;

  /**
   * @param onStaleRead receives the log index that a stale read was served from
   */
  public RequestProposals(Manager manager, Facts facts, LongConsumer onStaleRead) {
    this.manager = manager;
    this.facts = facts;
    this.forwarded = facts.id().flatMap(ForwardedRequest::parse);
    this.onStaleRead = onStaleRead;
  }

  @Override
  public <R> R submit(Command<R> sent) {
    Command<R> command = facts.key().map(key -> KeyRule.guard(key, sent)).orElse(sent);
    int number = writes++;
    return manager.submit(
        facts.actor().map(actor -> attributedTo(actor, command)).orElse(command),
        forwarded.map(r -> r.part(number)));
  }

  private <R> Command<R> attributedTo(String actor, Command<R> command) {
    return facts
        .session()
        .map(session -> SessionCommands.inSession(session, actor, command))
        .orElseGet(() -> command.by(actor));
  }

  @Override
  public Optional<StackKey> key() {
    return facts.key();
  }

  @Override
  public ClusterState read() {
    return facts.stale() ? stale() : manager.read();
  }

  @Override
  public ClusterState stale() {
    ClusterState state = manager.stale();
    if (facts.stale()) {
      onStaleRead.accept(state.appliedIndex());
    }
    return state;
  }
}
