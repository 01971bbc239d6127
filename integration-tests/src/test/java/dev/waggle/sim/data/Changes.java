package dev.waggle.sim.data;

import dev.waggle.manager.app.move.SimulatedMove;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Availability;
import dev.waggle.sim.data.Machine.Membership;
import dev.waggle.sim.data.Project.Release;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The steps that change stacks and move their data. Some cannot work, and must stop nothing. */
final class Changes {
  private static final String SETTINGS = "/srv/settings";

  private final Simulation world;
  private final Operator operator;
  private final Dice dice;
  private final Fleet fleet;
  private final RowChecks rows;
  private final Set<Situation> reached;
  private final Clients clients;
  private final SuccessorChecks successors;
  private final Project shop;
  private final Project staging;
  private final List<Move> moves = new ArrayList<>();
  private long releases;

  /** A move that has left an old copy. */
  record Move(String source, Machine from) {}

  Changes(Operator operator, Fleet fleet, RowChecks rows, Set<Situation> reached) {
    this.world = operator.world();
    this.operator = operator;
    this.dice = world.workDice();
    this.fleet = fleet;
    this.rows = rows;
    this.reached = reached;
    clients = new Clients(operator, fleet, reached);
    successors = new SuccessorChecks(world, fleet.machines(), reached);
    shop = new Project("shop", dice);
    staging = shop.as("staging", dice);
    dice.oneOf(fleet.machines()).disk().fill(SETTINGS);
  }

  List<Move> moves() {
    return moves;
  }

  private Release release(String db, boolean prune) {
    return new Release(db, ++releases, prune, "", "");
  }

  boolean deployShop() {
    return clients.deploy(shop, release(shop.db(), true));
  }

  void deploy() {
    perhapsWatched(this::deployShop);
  }

  void deployStaging() {
    if (isShopUnknown()) {
      return;
    }
    perhapsWatched(
        () -> count(Situation.SECOND_STACK, clients.deploy(staging, release(staging.db(), true))));
  }

  /** Then staging would become the owner of the shop's data, and the shop would be refused. */
  private boolean isShopUnknown() {
    return new Stack(world.state(), shop.name()).isNew();
  }

  /** Both clients scan the nodes for data before either deploys. */
  void deployAtOnce() {
    if (isShopUnknown()) {
      return;
    }
    BooleanSupplier one = clients.prepare(shop, release(shop.db(), true));
    BooleanSupplier other = clients.prepare(staging, release(staging.db(), true));
    boolean first = one.getAsBoolean();
    count(Situation.DEPLOYED_AT_ONCE, other.getAsBoolean() && first);
  }

  void rename() {
    Project project = dice.chance(0.8) || isShopUnknown() ? shop : staging;
    String next = project.db().equals("db") ? "database" : "db";
    perhapsWatched(() -> {
      if (clients.deploy(project, release(next, dice.chance(0.6)))) {
        project.rename(next);
        reached.add(Situation.RENAMED);
      }
    });
  }

  void removeAny() {
    remove(dice.chance(0.3) ? shop : staging);
  }

  void removeStaging() {
    remove(staging);
  }

  private void remove(Project project) {
    for (Service service : new Stack(world.state(), project.name()).services()) {
      operator.remove(service.name());
      reached.add(Situation.STACK_REMOVED);
    }
  }

  /** Names any machine in the database's constraint, or one that does not exist. */
  void constrain() {
    String host = dice.chance(0.2) ? "gone" : dice.oneOf(fleet.machines()).toString();
    Release release = new Release(shop.db(), ++releases, false, "node.hostname==" + host, "");
    watch(
        Situation.SPARED_FOR_CONSTRAINT,
        () -> count(Situation.CONSTRAINT_CHANGED, clients.deploy(shop, release)));
  }

  /** Deploys what the nodes cannot start: they lack a directory, cannot pull, or are paused. */
  void deployInVain() {
    List<SimHost> hosts = fleet.all(Membership.IN).stream().map(Machine::host).toList();
    Release plain = release(shop.db(), false);
    switch ((int) dice.between(0, 2)) {
      case 0 -> {
        Release release = new Release(shop.db(), plain.number(), false, "", SETTINGS);
        watch(Situation.SPARED_FOR_DIRECTORY, () -> clients.deploy(shop, release));
      }
      case 1 -> {
        hosts.forEach(host -> host.engine().failPulls(true));
        watch(Situation.SPARED_FOR_IMAGE, () -> clients.deploy(shop, plain));
        hosts.forEach(host -> host.engine().failPulls(false));
      }
      default -> {
        hosts.forEach(host -> operator.availability(host, Availability.PAUSE));
        watch(Situation.SPARED_ON_PAUSED_NODE, () -> clients.deploy(shop, plain));
        hosts.forEach(host -> operator.availability(host, Availability.ACTIVE));
      }
    }
  }

  /** {@code waggle volume move}, at times to a node that cannot pull. */
  void move() {
    if (rows.sources().isEmpty()) {
      return;
    }
    String source = dice.oneOf(rows.sources());
    List<Machine> targets =
        fleet.all(Membership.IN).stream().filter(one -> !rows.hasNewest(one, source)).toList();
    SimHost target = dice.oneOf(targets.isEmpty() ? fleet.all(Membership.IN) : targets).host();
    if (dice.chance(0.7)) {
      perhapsWatched(() -> move(source, target));
    } else {
      target.engine().failPulls(true);
      watch(Situation.SPARED_BY_MOVE, () -> move(source, target));
      target.engine().failPulls(false);
    }
  }

  void moveThereAndBack() {
    int earlier = moves.size();
    move();
    if (moves.size() > earlier) {
      Move there = moves.get(earlier);
      world.pass(dice.between(0, 10_000));
      perhapsWatched(() -> move(there.source(), there.from().host()));
    }
  }

  private void move(String source, SimHost target) {
    world.trace().line("operator", "moves " + source + " to " + target);

    try {
      VolumeMovePlan done =
          new SimulatedMove(operator, fleet, new Copier(world, fleet)).run(source, target.id());

      if (!done.items().isEmpty()) {
        reached.add(source.startsWith("/") ? Situation.MOVED_BIND : Situation.MOVED_VOLUME);
        Machine from = fleet.named(done.from());
        done.items().forEach(item -> rows.moved(item, from, fleet.named(done.to())));
        moves.add(new Move(source, from));
      }
    } catch (RejectedException refused) {
      world.trace().line("operator", "the move fails: " + refused.getMessage());
    }
  }

  private void watch(Situation ifSpared, Runnable change) {
    count(ifSpared, successors.spares(Project.DB_TARGET, change));
  }

  /** An impatient operator goes on while the change is under way. */
  private void perhapsWatched(Runnable change) {
    if (dice.chance(0.5)) {
      successors.spares(Project.DB_TARGET, change);
    } else {
      change.run();
    }
  }

  private void count(Situation what, boolean happened) {
    if (happened) {
      reached.add(what);
    }
  }
}
