package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Schedules the node's flows (sequences of lifecycle steps), so that they do not interfere:
 *
 * <ol>
 *   <li>While an action (a change of disk, ports or log) runs, no flow does. Its flow resumes
 *       first.
 *   <li>The flow that set the node's state is the owner. It is cancelled if another sets the state.
 *   <li>In a transient state only the owner runs. A flow may also ask to run {@link
 *       Flow#exclusive}.
 *   <li>When node id, epoch or raft id change, all watches start over. So the answer to a query is
 *       never applied to a different membership.
 * </ol>
 */
final class Flows {
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

  /** A pause that keeps a constantly woken watch from starving the other flows. */
  private static final Duration YIELD = Duration.ofMillis(1);

  private static final Rejection PREEMPTED =
      Rejection.unavailable(
          "Another change of this node's membership came in between. \"docker info\" shows the result.");

  private final LocalNode node;
  private final List<Cursor> requests = new ArrayList<>();
  private final Map<Watch, Cursor> watches = new LinkedHashMap<>();
  private final Set<Watch> woken = new HashSet<>();
  private final List<NodeEffect> effects = new ArrayList<>();
  private Optional<Cursor> owner;
  private Optional<Cursor> inAction = Optional.empty();
  private Optional<Cursor> exclusive = Optional.empty();
  private long jobs;

  /** A periodic check that runs as long as the process. */
  interface Watch {
    Flow poll();

    Duration period();
  }

  Flows(LocalNode node, List<Watch> all) {
    this.node = node;
    this.owner =
        Optional.of(new Cursor(() -> NodeStart.onProcessStart(node), OptionalLong.empty()));
    all.forEach(watch -> watches.put(watch, newCursor(watch)));
  }

  private static Cursor newCursor(Watch watch) {
    return new Cursor(watch::poll, OptionalLong.empty());
  }

  private Cursor pausedCursor(Watch watch) {
    Cursor cursor = newCursor(watch);
    cursor.pauseUntil(node.deadlineIn(watch.period()));
    return cursor;
  }

  void request(long client, Supplier<Flow> flow) {
    requests.add(new Cursor(flow, OptionalLong.of(client)));
  }

  /** Polls the watch as soon as possible, or once more if it is polling now. */
  void wake(Watch watch) {
    Cursor cursor = Objects.requireNonNull(watches.get(watch));
    cursor.pauseUntil(0);
    if (cursor.job().isPresent()) {
      woken.add(watch);
    }
  }

  void onCompleted(long job, Object answer) {
    waiterOf(job).ifPresent(cursor -> cursor.onCompleted(answer));
  }

  void onFailed(long job, RuntimeException cause) {
    waiterOf(job).ifPresent(cursor -> onFailed(cursor, cause));
  }

  private Optional<Cursor> waiterOf(long job) {
    return Stream.of(owner.stream(), requests.stream(), watches.values().stream())
        .flatMap(all -> all)
        .filter(cursor -> cursor.job().equals(OptionalLong.of(job)))
        .findFirst();
  }

  /** Returns the flows that are allowed to run, the most urgent first. */
  private List<Cursor> runnable() {
    Optional<Cursor> only = inAction.or(() -> exclusive);
    if (only.isPresent()) {
      return List.of(only.get());
    }
    List<Cursor> all = new ArrayList<>();
    if (!(node.state() instanceof LocalNodeState.Transient)) {
      if (owner.flatMap(Cursor::query).filter(NodeQuery::blocksRequests).isEmpty()) {
        all.addAll(requests);
      }
      all.addAll(watches.values());
    }
    owner.ifPresent(all::add);
    return all;
  }

  OptionalLong deadlineNanos() {
    return runnable().stream().mapToLong(Cursor::dueNanos).filter(at -> at < Long.MAX_VALUE).min();
  }

  /** Lets each flow run until it waits. */
  List<NodeEffect> advance() {
    long now = node.facts().nanos();
    for (Optional<Cursor> next = nextDue(now); next.isPresent(); next = nextDue(now)) {
      runUntilBlocked(next.get());
    }
    List<NodeEffect> all = List.copyOf(effects);
    effects.clear();
    return all;
  }

  private Optional<Cursor> nextDue(long now) {
    return runnable().stream().filter(cursor -> cursor.dueNanos() <= now).findFirst();
  }

  private void runUntilBlocked(Cursor cursor) {
    boolean canContinue = true;
    while (canContinue) {
      try {
        if (inAction.isPresent()) {
          inAction = Optional.empty();
          reloadIdentity(cursor);
        }
        Optional<Flow.Op> op = cursor.next();
        if (op.isEmpty()) {
          finish(cursor);
        }
        canContinue = op.isPresent() && execute(cursor, op.get());
      } catch (RuntimeException e) {
        onFailed(cursor, e);
      } catch (Error e) { // such as a full heap: the step must not count as done
        onFailed(cursor, new IllegalStateException(e.toString(), e));
        cursor.pauseUntil(node.deadlineIn(AFTER_FAILURE));
        canContinue = false;
      }
    }
  }

  /** Returns false if the flow has to wait. */
  private boolean execute(Cursor cursor, Flow.Op op) {
    switch (op) {
      case Flow.Run run -> {
        inAction = Optional.of(cursor);
        cursor.await(++jobs, Optional.empty());
        effects.add(new NodeEffect.Perform(jobs, run.action()));
        return false;
      }
      case Flow.Ask<?> ask -> {
        cursor.await(++jobs, Optional.of(ask));
        effects.add(new NodeEffect.Send(jobs, ask.query()));
        return false;
      }
      case Flow.Pause pause -> {
        cursor.pauseUntil(node.deadlineIn(pause.time()));
        return false;
      }
      case Flow.Enter enter -> {
        publish(node.status().withState(enter.state(), node.facts().nanos()));
        exclusive = Optional.empty();
        takeOwnership(cursor);
      }
      case Flow.Exclusive _ -> exclusive = Optional.of(cursor);
      case Flow.Show show -> publish(show.change().apply(node.status()));
      case Flow.Then then -> cursor.insert(then.rest().get());
      case Flow.Branch branch -> cursor.insert(branch.succeeded().get());
      case Flow.Reply reply -> cursor.reply(reply.failure()).ifPresent(effects::add);
      case Flow.Log log -> effects.add(log.line());
    }
    return true;
  }

  private void takeOwnership(Cursor cursor) {
    if (!owner.equals(Optional.of(cursor))) {
      owner.ifPresent(this::cancel);
      owner
          .flatMap(former -> former.reply(Optional.of(new RejectedException(PREEMPTED))))
          .ifPresent(effects::add);
      owner = Optional.of(cursor);
      requests.remove(cursor);
      watches.replaceAll((watch, current) -> current == cursor ? pausedCursor(watch) : current);
    }
  }

  private void reloadIdentity(Cursor changer) {
    LocalStatus before = node.status();
    publish(before.withIdentity(node.facts().identity()));
    if (!node.status().isSameMembership(before)) {
      for (Cursor other : watches.values()) {
        if (other != changer) {
          cancel(other);
          other.rewind();
        }
      }
    }
  }

  private void cancel(Cursor cursor) {
    cursor.job().ifPresent(job -> effects.add(new NodeEffect.Cancel(job)));
  }

  private void publish(LocalStatus next) {
    if (!next.equals(node.status())) {
      next.logLinesSince(node.status()).forEach(effects::add);
      node.publish(next);
      effects.add(new NodeEffect.Publish(next));
    }
  }

  private void finish(Cursor cursor) {
    cursor.reply(Optional.empty()).ifPresent(effects::add);
    requests.remove(cursor);
    exclusive = Optional.empty();
    owner = owner.filter(one -> one != cursor);
    watches.forEach((watch, current) -> {
      if (current == cursor) {
        cursor.rewind();
        cursor.pauseUntil(node.deadlineIn(woken.remove(watch) ? YIELD : watch.period()));
      }
    });
  }

  /** An unhandled failure changes the node's state only if the flow owns that state. */
  private void onFailed(Cursor cursor, RuntimeException cause) {
    cursor.onFailed(
        cause,
        unhandled -> {
          if (owner.equals(Optional.of(cursor))) {
            return NodeStart.onFailure(node, unhandled);
          }
          return requests.contains(cursor)
              ? flow().refuse(unhandled)
              : flow()
                  .log(
                      Level.WARNING,
                      "a check of this node's membership failed, retrying",
                      unhandled)
                  .pause(AFTER_FAILURE);
        });
  }
}
