package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.leader.CommandQueue.Lane;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.SoftState;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Runs commands and deciders in rounds. Confined to one thread, without clock, log or network: the
 * caller reports events ({@link #onApplied}, {@link #onElected}, {@link #onDeposed}, {@link
 * #enqueue}, {@link #onProposalDone}) and then calls {@link #step}, which may return a transaction
 * to propose.
 *
 * <p>Nothing is decided while a proposal of the term is unresolved: each round starts from a
 * committed state that holds all that this leader ever proposed. All times are cluster time in
 * milliseconds.
 */
public final class ControlPlane {
  private final List<Decider> deciders;
  private final SoftState softState;
  private final ControlLimits limits;
  private final ToLongFunction<Change> size;

  private final CommandQueue queue = new CommandQueue();
  private final List<InFlightRound> inFlight = new ArrayList<>();
  private final ChangedObjects changed = new ChangedObjects();
  private final Deadlines deadlines = new Deadlines();

  private ClusterState state = ClusterState.empty();
  private Optional<Long> term = Optional.empty();
  private long lastRoundMillis;
  private long proposals;
  private List<NodeId> fullDisks = List.of();

  /**
   * Creates the control plane of a manager that does not lead yet.
   *
   * @param deciders in the order in which they decide
   * @param size bytes that a change takes in an entry of the log
   */
  public ControlPlane(
      List<Decider> deciders,
      SoftState softState,
      ControlLimits limits,
      ToLongFunction<Change> size) {
    this.deciders = List.copyOf(deciders);
    this.softState = softState;
    this.limits = limits;
    this.size = size;
  }

  /** Returns the newest applied state. */
  public ClusterState state() {
    return state;
  }

  public boolean isLeading() {
    return term.isPresent();
  }

  /** Whether a round of several entries is on its way through the log. */
  boolean isWritingSplitRound() {
    return currentRound().filter(InFlightRound::isSplit).isPresent();
  }

  /** While these managers are short of disk space, large commands are refused. */
  public void setFullDisks(List<NodeId> managers) {
    fullDisks = List.copyOf(managers);
  }

  /** Called for each applied entry, in log order. */
  public void onApplied(Applied entry) {
    state = entry.state();
    if (isLeading()) {
      changed.add(entry.events());
      deadlines.onApplied(entry.events());
    }
    completeApplied();
  }

  /** Called when the state was replaced by a snapshot or a log replay. */
  public void onRestored(ClusterState restored) {
    state = restored;
    changed.addEverything();
    deadlines.rebuild(state);
    completeApplied();
  }

  /**
   * Called when this node leads in {@code newTerm}, and an entry of that term is applied here.
   * Entries of earlier terms are therefore applied or will never be.
   */
  public void onElected(long newTerm, long nowMillis) {
    term.filter(old -> old >= newTerm)
        .ifPresent(old -> {
          throw new IllegalArgumentException("term " + newTerm + " after " + old);
        });
    term = Optional.of(newTerm);
    lastRoundMillis = Math.max(nowMillis, state.clusterMillis());
    changed.addEverything();
    deadlines.rebuild(state);

    softState.newTerm(state, lastRoundMillis);
  }

  /** Called when this node no longer leads. Proposals in flight still get their outcome. */
  public void onDeposed() {
    term = Optional.empty();
    queue.stream().forEach(waiting -> waiting.reject(LeaderErrors.LOST_LEADERSHIP));
    queue.removeAnswered();
  }

  /**
   * Queues a command for the next round. {@code answer} is called once, on this thread: with the
   * result when its effects are applied here; or with a refusal; or after {@link
   * ControlLimits#answerWithinMillis} with {@code context deadline exceeded}, although it may still
   * be applied.
   *
   * @param forwarded identifies a forwarded request. Its result is stored with its effects, and a
   *     retry is answered from there
   */
  public <R> void enqueue(
      Command<R> command,
      Consumer<Verdict<R>> answer,
      Optional<ForwardedRequest> forwarded,
      long nowMillis) {
    enqueue(Lane.OTHERS, command, answer, forwarded, nowMillis);
  }

  /** Queues a command in the given lane of the {@link CommandQueue}. */
  <R> void enqueue(
      Lane lane,
      Command<R> command,
      Consumer<Verdict<R>> answer,
      Optional<ForwardedRequest> forwarded,
      long nowMillis) {
    if (!isLeading()) {
      answer.accept(Verdict.refused(LeaderErrors.NO_LEADER));
    } else if (queue.size(lane) >= limits.queuedCommands()) {
      answer.accept(Verdict.refused(Refusals.queueFull(limits.queuedCommands())));
    } else {
      long deadline = nowMillis + limits.answerWithinMillis();
      queue.add(lane, new WaitingCommand<>(command, answer, forwarded, deadline));
    }
  }

  /**
   * Starts a proposal's quorum timeout when it is handed to the log. If the time for deciding
   * counted, a slow round would make one leader after another step down.
   */
  public void onProposalSent(long number, long nowMillis) {
    inFlight.forEach(round -> round.onSent(number, nowMillis));
  }

  /** Called once for each proposal, with its outcome. */
  public void onProposalDone(long number, Outcome outcome) {
    Optional<InFlightRound> found = inFlight.stream().filter(f -> f.number() == number).findFirst();
    if (found.isEmpty()) {
      return; // from a past term, and all its clients have been answered
    }
    InFlightRound round = found.get();
    switch (outcome) {
      case Outcome.Committed committed -> {
        round.onCommitted(committed.index());
        completeApplied();
      }
      case Outcome.Void _ -> drop(round, Rejection.outOfSequence());
      case Outcome.NotDone _ -> drop(round, LeaderErrors.LOST_LEADERSHIP);
      case Outcome.Unknown _ -> {
        round.onOutcomeUnknown();
        inFlight.removeIf(r -> r == round && !isOfThisTerm(r));
      }
    }
  }

  /**
   * Runs a round if one is due.
   *
   * @param context its cluster time must not be below that of the newest applied entry
   * @return what to propose now; empty if there is nothing, or if it has to wait
   */
  public Optional<Proposal> step(DecisionContext context) {
    long now = context.clusterMillis();
    if (now < state.clusterMillis() && isLeading()) {
      throw new IllegalArgumentException(
          "cluster time " + now + " before the state's " + state.clusterMillis());
    }
    expire(now);
    if (!isLeading()) {
      return Optional.empty();
    }
    softState.tick(state, now);
    Optional<InFlightRound> blocking = currentRound();
    if (blocking.isEmpty() && nextRoundMillis() <= now) {
      blocking = upgrade(context).or(() -> decide(context));
    }
    return blocking.filter(InFlightRound::hasNext).map(f -> f.propose(++proposals, now));
  }

  /** When to call {@link #step} at the latest, if nothing happens before; may lie in the past. */
  public long nextDeadlineMillis() {
    long clientDeadline =
        waiting().mapToLong(WaitingCommand::deadlineMillis).min().orElse(Long.MAX_VALUE);
    if (!isLeading()) {
      return clientDeadline;
    }
    long earliest = Math.min(clientDeadline, softState.nextDeadlineMillis());
    Optional<InFlightRound> blocking = currentRound();
    if (blocking.isPresent()) {
      return blocking.get().hasNext() ? 0 : Math.min(earliest, blocking.get().stepDownAt(limits));
    }
    return Math.min(earliest, nextRoundMillis());
  }

  /** Returns why this leader should step down, if it should. The caller then resigns. */
  public Optional<String> reasonToStepDown(long nowMillis) {
    if (!isLeading()) {
      return Optional.empty();
    }
    return currentRound()
        .filter(round -> round.stepDownAt(limits) <= nowMillis)
        .map(round ->
            round.isOutcomeUnknown()
                ? "the outcome of the last Raft proposal is unknown"
                : "no quorum has confirmed the last Raft proposal")
        .or(softState::reasonToStepDown);
  }

  /** Commands stay queued meanwhile, so that none meets the state as an earlier release left it. */
  private Optional<InFlightRound> upgrade(DecisionContext context) {
    if (!changed.isEverything()) {
      return Optional.empty();
    }
    Round round = new Round(new Draft(state), context, limits, new EntrySizes(size));
    return begin(round, round.runDeciders(List.of(new StateUpgrade()), term.orElseThrow()));
  }

  private Optional<InFlightRound> decide(DecisionContext context) {
    long now = context.clusterMillis();
    Draft draft = new Draft(state);
    changed.markIn(draft);
    deadlines.markDue(draft, lastRoundMillis, now);
    lastRoundMillis = now;
    Round round = new Round(draft, context, limits, new EntrySizes(size));
    List<Transaction> parts = List.of();
    boolean done = false;
    try {
      round.runCommands(queue, fullDisks);
      if (!queue.isEmpty()) {
        round.draft().markBacklogged();
      }
      parts = round.runDeciders(deciders, term.orElseThrow());
      done = true;
    } finally {
      if (!done) {
        changed.addEverything();
        round.decided().forEach(waiting -> waiting.reject(LeaderErrors.LOST_LEADERSHIP));
      }
    }
    return begin(round, parts);
  }

  private Optional<InFlightRound> begin(Round round, List<Transaction> parts) {
    if (parts.isEmpty()) {
      return Optional.empty();
    }

    InFlightRound decided = new InFlightRound(term.orElseThrow(), parts, round.decided());
    inFlight.add(decided);
    return Optional.of(decided);
  }

  private long nextRoundMillis() {
    return hasWork() ? 0 : deadlineMillis();
  }

  private long deadlineMillis() {
    long ofDeciders = deciders.stream().mapToLong(Decider::nextMillis).min().orElse(Long.MAX_VALUE);
    return Math.min(deadlines.next(state, lastRoundMillis), ofDeciders);
  }

  private boolean hasWork() {
    return !queue.isEmpty() || !changed.isEmpty() || softState.wantsRound();
  }

  private void completeApplied() {
    inFlight.removeIf(round -> round.onApplied(state.appliedIndex()));
  }

  // Deciding again is safe: the proposal had no effect, and deciders read only the state.
  private void drop(InFlightRound round, Rejection rejection) {
    inFlight.remove(round);
    changed.addEverything();
    round.rejectAll(rejection);
  }

  private void expire(long nowMillis) {
    waiting()
        .filter(waiting -> waiting.deadlineMillis() <= nowMillis)
        .toList()
        .forEach(waiting -> waiting.reject(LeaderErrors.DEADLINE));
    queue.removeAnswered();
    inFlight.removeIf(
        f -> !isOfThisTerm(f) && f.waiting().stream().allMatch(WaitingCommand::isAnswered));
  }

  private Stream<WaitingCommand<?>> waiting() {
    return Stream.concat(queue.stream(), inFlight.stream().flatMap(f -> f.waiting().stream()))
        .filter(waiting -> !waiting.isAnswered());
  }

  private Optional<InFlightRound> currentRound() {
    return inFlight.stream().filter(this::isOfThisTerm).findFirst();
  }

  private boolean isOfThisTerm(InFlightRound round) {
    return term.filter(current -> current == round.term()).isPresent();
  }
}
