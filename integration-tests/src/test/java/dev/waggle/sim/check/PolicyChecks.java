package dev.waggle.sim.check;

import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.Simulation;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs the checks of all policies, and records which cases occurred. */
public final class PolicyChecks {
  private static final long TICK = 100;
  static final long POLL = 1_000;

  private final Simulation world;
  private final Set<Situation> reached = EnumSet.noneOf(Situation.class);
  private final RebalanceChecks rebalance;
  private final PinChecks pins;
  private final List<PolicyCheck> all;
  private long term;
  private long worksSince;

  /** Cases that must each occur in some run, or their invariants are untested. */
  public enum Situation {
    MOVE_FINISHED,
    MOVE_FAILED,
    DRAIN_FINISHED,
    DRAIN_OVERDUE,
    SPEC_HELD,
    RUN_BEGUN,
    RUN_FORCED,
    RUN_SKIPPED,
    PIN_AWAITED,
    PIN_GIVEN_UP
  }

  public PolicyChecks(Simulation world) {
    this(world, reached -> Stream.of(new OrderChecks(world.invariants(), reached)));
  }

  /** For atomic deploys, which {@link OrderChecks} cannot judge: these checks take its place. */
  public static PolicyChecks with(Simulation world, PolicyCheck... own) {
    return new PolicyChecks(world, _ -> Stream.of(own));
  }

  private PolicyChecks(Simulation world, Function<Set<Situation>, Stream<PolicyCheck>> own) {
    this.world = world;
    Invariants invariants = world.invariants();
    rebalance = new RebalanceChecks(invariants, reached);
    pins = new PinChecks(invariants, reached);
    all =
        Stream.concat(
                own.apply(reached),
                Stream.of(
                    rebalance,
                    new DrainChecks(invariants, reached),
                    new LimitChecks(invariants),
                    new CronChecks(world, reached),
                    pins))
            .toList();
    all.forEach(invariants::add);
    tick();
  }

  private void tick() {
    Optional<SimManager> leader =
        world
            .leader()
            .filter(one ->
                world.log().group().hasMajority(one.host()) && !RestoreHold.isActive(one.state()));
    if (leader.isEmpty() || leader.get().term() != term) {
      term = world.log().term();
      worksSince = world.now();
    } else if (world.now() - worksSince > PolicyCheck.REACTS_WITHIN && world.now() % POLL < TICK) {
      all.forEach(check -> check.poll(leader.get()));
    }
    world.queue().after(TICK, this::tick);
  }

  public void restored(SimManager manager) {
    all.forEach(check -> check.restored(manager.state(), manager.host().wallClock()));
  }

  public RebalanceChecks rebalance() {
    return rebalance;
  }

  public PinChecks pins() {
    return pins;
  }

  public Set<Situation> reached() {
    return reached;
  }
}
