package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.deciders.data.AdoptedVolumes;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.GivenUpCopies;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.data.RestoredPins;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * On the leader, searches the nodes' disks for the volumes and paths that tasks are pinned to. Each
 * instance runs one kind of {@link DataSearch} on its own thread.
 */
public final class DataSearcher implements AutoCloseable {
  private static final Logger LOG = System.getLogger(DataSearcher.class.getName());

  /** The minimum pause between searches, since a busy swarm's state changes constantly. */
  private static final long PAUSE_MILLIS = 200;

  /**
   * @param followUp gets each answer, after its result is stored
   */
  record Kind(
      Function<ClusterState, Optional<DataSearch>> planner,
      Duration period,
      Consumer<Inventory> followUp) {}

  private final Supplier<Optional<ClusterState>> leaderState;
  private final Consumer<Command<?>> submit;
  private final NodeDisks disks;
  private final Kind kind;
  private final BlockingQueue<Boolean> changes = new ArrayBlockingQueue<>(1);
  private final Thread thread = Threads.daemon("waggle-data-search", this::run);
  private volatile boolean closed;
  private Optional<DataSearch> last = Optional.empty();
  private long dueNanos = System.nanoTime();
  private boolean failing;

  /**
   * @param leaderState the state; empty unless this manager leads
   */
  DataSearcher(
      Supplier<Optional<ClusterState>> leaderState,
      Consumer<Command<?>> submit,
      NodeDisks disks,
      Kind kind) {
    this.leaderState = leaderState;
    this.submit = submit;
    this.disks = disks;
    this.kind = kind;
  }

  /** Creates a searcher for each kind of search, so that none delays another. */
  public static List<DataSearcher> of(
      CurrentManager manager, NodeDisks disks, Consumer<Inventory> marker) {
    Supplier<Optional<ClusterState>> leaderState =
        () -> manager.thisNodeLeads() ? manager.localState() : Optional.empty();
    Consumer<Inventory> nothing = _ -> {};
    List<DataSearcher> all =
        Stream.of(
                new Kind(DataSearch::ofWaiting, Duration.ofSeconds(3), nothing),
                new Kind(GivenUpCopies::search, Duration.ofSeconds(15), marker),
                new Kind(AdoptedVolumes::search, Duration.ofSeconds(15), nothing),
                new Kind(DataSearch::ofLostNodes, Duration.ofSeconds(5), nothing),
                new Kind(RestoredPins::search, Duration.ofSeconds(3), nothing),
                new Kind(DataSearch::ofUnusedPins, Duration.ofSeconds(30), nothing))
            .map(kind -> new DataSearcher(leaderState, manager::submit, disks, kind))
            .toList();
    manager.onStateChanged(all.getFirst()::wake); // tasks wait for the first
    return all;
  }

  public void start() {
    thread.start();
  }

  void wake() {
    changes.offer(true);
  }

  private void run() {
    try {
      while (!closed) {
        try {
          search();
          failing = false;
        } catch (RejectedException e) {
          LOG.log(Level.DEBUG, "cannot store where data is: {0}", e.getMessage());
        } catch (RuntimeException | Error e) {
          LOG.log(failing ? Level.DEBUG : Level.WARNING, "a search for data failed: retrying", e);
          failing = true;
        }
        Thread.sleep(PAUSE_MILLIS);
        changes.poll(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs a new search at once, and repeats an unchanged one only after the period. */
  void search() {
    if (System.nanoTime() - dueNanos >= 0) {
      last = Optional.empty();
      dueNanos = System.nanoTime() + kind.period.toNanos();
    }
    Optional<DataSearch> before = last;
    last = leaderState.get().flatMap(kind.planner);
    last.filter(latest ->
            before
                .filter(
                    old -> old.query().equals(latest.query()) && old.tasks().equals(latest.tasks()))
                .isEmpty())
        .ifPresent(this::runSearch);
  }

  private void runSearch(DataSearch search) {
    Inventory inventory = disks.ask(search.nodes(), search.query());
    dueNanos = System.nanoTime() + kind.period.toNanos();
    // Closing interrupts the query, so its result is incomplete.
    if (!closed) {
      leaderState
          .get()
          .flatMap(latest -> search.resultCommand(latest, inventory, Successors::refusalOn))
          .ifPresent(submit);
      kind.followUp.accept(inventory);
    }
  }

  @Override
  public void close() {
    closed = true;
    Threads.end(Duration.ofSeconds(2), thread);
  }
}
