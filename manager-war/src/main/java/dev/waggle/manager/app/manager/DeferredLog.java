package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.ProposalLog;
import java.util.Optional;
import java.util.function.Consumer;

/** Forwards to the Raft log once it is open. Needed because the control loop is created first. */
final class DeferredLog implements ProposalLog {
  private volatile Optional<ProposalLog> delegate = Optional.empty();

  void setDelegate(ProposalLog log) {
    delegate = Optional.of(log);
  }

  @Override
  public void propose(Transaction tx, Consumer<Outcome> whenDone) {
    delegate.ifPresentOrElse(
        log -> log.propose(tx, whenDone),
        () -> whenDone.accept(new Outcome.NotDone("the Raft log is still opening")));
  }
}
