package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.SoftState;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.SecretSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** A leader with a log that does what the test says, and a clock that the test moves. */
final class PlaneHarness {
  static final long TERM = 7;
  private static final Instant WALL = Instant.parse("2026-11-24T07:00:00Z");

  final List<Decider> deciders = new ArrayList<>();
  final QuietSoftState soft = new QuietSoftState();
  long now = 1_000;
  long index = 10;
  long term = TERM;
  private int ids;
  private ControlPlane plane = plane(ControlLimits.DEFAULT, _ -> 100);
  private Leader leader = leaderOf(plane);

  PlaneHarness() {
    noOp();
    leader.onElected(term, now);
  }

  /** Starts again with these limits, each change counting {@code bytesPerChange}. */
  PlaneHarness with(ControlLimits limits, long bytesPerChange) {
    return with(limits, _ -> bytesPerChange);
  }

  PlaneHarness with(ControlLimits limits, ToLongFunction<Change> size) {
    plane = plane(limits, size);
    leader = leaderOf(plane);
    noOp();
    leader.onElected(term, now);
    return this;
  }

  private ControlPlane plane(ControlLimits limits, ToLongFunction<Change> size) {
    Decider all =
        (draft, context) -> {
          soft.wants = false;
          deciders.forEach(one -> one.decide(draft, context));
        };
    return new ControlPlane(List.of(all), soft, limits, size);
  }

  private static Leader leaderOf(ControlPlane plane) {
    return new Leader(new Dispatcher(new NodeId(id("leader"))), plane);
  }

  ControlPlane plane() {
    return plane;
  }

  <R> Answer<R> submit(Command<R> command) {
    return submit(command, Optional.empty());
  }

  void submit(CommandQueue.Lane lane, Command<String> command) {
    plane.enqueue(lane, command, _ -> {}, Optional.empty(), now);
  }

  <R> Answer<R> submit(Command<R> command, ForwardedRequest forwarded) {
    return submit(command, Optional.of(forwarded));
  }

  private <R> Answer<R> submit(Command<R> command, Optional<ForwardedRequest> forwarded) {
    Answer<R> answer = new Answer<>();
    leader.submit(command, forwarded, answer::set, now);
    return answer;
  }

  Optional<Proposal> step() {
    List<Proposal> proposed = new ArrayList<>();
    leader.turn(context(), proposed::add);
    return proposed.stream().findFirst();
  }

  Proposal proposal() {
    return step().orElseThrow(() -> new AssertionError("nothing was proposed"));
  }

  /** Commits and applies the proposal. */
  void commit(Proposal proposal) {
    apply(proposal);
    leader.onProposalDone(proposal.number(), new Outcome.Committed(index));
  }

  /** Applies the proposal's entry without reporting its outcome. */
  void apply(Proposal proposal) {
    Applied applied = StateReducer.apply(plane.state(), ++index, term, proposal.transaction());
    leader.onApplied(applied);
  }

  void newTerm() {
    leader.onDeposed();
    term++;
    noOp();
    leader.onElected(term, now);
  }

  private void noOp() {
    ClusterState skipped = StateReducer.skip(plane.state(), ++index, term);
    leader.onApplied(new Applied(skipped, Optional.empty(), List.of()));
  }

  /** Commits whatever the plane proposes until it has nothing more to propose. */
  int settle() {
    int rounds = 0;
    for (Optional<Proposal> next = step(); next.isPresent(); next = step()) {
      commit(next.get());
      rounds++;
    }
    return rounds;
  }

  DecisionContext context() {
    return new DecisionContext() {
      @Override
      public long clusterMillis() {
        return now;
      }

      @Override
      public Instant wallClock() {
        return WALL.plusMillis(now);
      }

      @Override
      public String freshId() {
        return id("fresh" + ids++ + "x");
      }

      @Override
      public String leaderNode() {
        return id("leader");
      }
    };
  }

  static String id(String name) {
    return (name + "0".repeat(25)).substring(0, 25);
  }

  static Secret secret(String name) {
    SecretSpec spec =
        new SecretSpec(
            Optional.of(name),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Extra.NONE);
    return new Secret(new SecretId(id(name)), Version.NONE, WALL, WALL, spec);
  }

  static Command<String> create(String name) {
    return (draft, _) -> {
      draft.put(secret(name));
      return Verdict.accepted(name);
    };
  }

  static boolean holds(ClusterState state, String name) {
    return state.secrets().contains(new SecretId(id(name)));
  }

  static Decider creating(String... names) {
    return (draft, _) -> List.of(names).forEach(name -> putOnce(draft, name));
  }

  private static void putOnce(Draft draft, String name) {
    if (!holds(draft.state(), name)) {
      draft.put(secret(name));
    }
  }

  /** Collects a command's verdict, and checks that there is exactly one. */
  static final class Answer<R> {
    private final List<Verdict<R>> given = new ArrayList<>();

    void set(Verdict<R> verdict) {
      given.add(verdict);
    }

    boolean isOpen() {
      return given.isEmpty();
    }

    R result() {
      if (given.size() == 1 && given.getFirst() instanceof Verdict.Accepted<R> accepted) {
        return accepted.result();
      }
      throw new AssertionError("not one result: " + given);
    }

    String refusal() {
      if (given.size() == 1 && given.getFirst() instanceof Verdict.Refused<R> refused) {
        return refused.rejection().message();
      }
      throw new AssertionError("not one refusal: " + given);
    }
  }

  /** Soft state that a test sets by hand. */
  static final class QuietSoftState implements SoftState {
    boolean wants;
    long deadline = Long.MAX_VALUE;
    int terms;
    int ticks;
    Optional<String> stepDown = Optional.empty();

    @Override
    public void newTerm(ClusterState state, long clusterMillis) {
      terms++;
    }

    @Override
    public void tick(ClusterState state, long clusterMillis) {
      ticks++;
    }

    @Override
    public boolean wantsRound() {
      return wants;
    }

    @Override
    public long nextDeadlineMillis() {
      return deadline;
    }

    @Override
    public Optional<String> reasonToStepDown() {
      return stepDown;
    }
  }
}
