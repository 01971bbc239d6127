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
 *   <li>In a transient state only the owner runs. A flow may also ask to run {@link Flow#alone}.
 *   <li>When node id, epoch or raft id change, all watches start over. So the answer to a query is
 *       never applied to a different membership.
 * </ol>
 */
final class Flows {
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

  /** A pause that keeps a constantly woken watch from starving the other flows. */
  private static final Duration YIELD = Duration.ofMillis(1);

  private static final Rejection OVERTAKEN =
      Rejection.unavailable(
          "Another change of this node's membership came in between. \"docker info\" shows the result.");

  private final LocalNode node;
  private final List<Cursor> requests = new ArrayList<>();
  private final Map<Watch, Cursor> watches = new LinkedHashMap<>();
  private final Set<Watch> woken = new HashSet<>();
  private final List<NodeEffect> effects = new ArrayList<>();
  private Optional<Cursor> owner;
  private Optional<Cursor> acting = Optional.empty();
  private Optional<Cursor> alone = Optional.empty();
  private long jobs;

  /** A periodic check that runs as long as the process. */
  interface Watch {
    Flow poll();

    Duration period();
  }

  Flows(LocalNode node, List<Watch> all) {
    this.node = node;
    this.owner = Optional.of(new Cursor(() -> NodeStart.first(node), OptionalLong.empty()));
    all.forEach(watch -> watches.put(watch, polling(watch)));
  }

  private static Cursor polling(Watch watch) {
    return new Cursor(watch::poll, OptionalLong.empty());
  }

  private Cursor resting(Watch watch) {
    Cursor cursor = polling(watch);
    cursor.pauseUntil(node.after(watch.period()));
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

  void completed(long job, Object answer) {
    awaiting(job).ifPresent(cursor -> cursor.completed(answer));
  }

  void failed(long job, RuntimeException cause) {
    awaiting(job).ifPresent(cursor -> failed(cursor, cause));
  }

  private Optional<Cursor> awaiting(long job) {
    return Stream.of(owner.stream(), requests.stream(), watches.values().stream())
        .flatMap(all -> all)
        .filter(cursor -> cursor.job().equals(OptionalLong.of(job)))
        .findFirst();
  }

  /** Returns the flows that are allowed to run, the most urgent first. */
  private List<Cursor> admitted() {
    Optional<Cursor> only = acting.or(() -> alone);
    if (only.isPresent()) {
      return List.of(only.get());
    }
    List<Cursor> all = new ArrayList<>();
    if (!(node.state() instanceof LocalNodeState.Transient)) {
      if (owner.flatMap(Cursor::query).filter(NodeQuery::holdsRequests).isEmpty()) {
        all.addAll(requests);
      }
      all.addAll(watches.values());
    }
    owner.ifPresent(all::add);
    return all;
  }

  OptionalLong deadlineNanos() {
    return admitted().stream().mapToLong(Cursor::dueNanos).filter(at -> at < Long.MAX_VALUE).min();
  }

  /** Lets each flow run until it waits. */
  List<NodeEffect> advance() {
    long now = node.facts().nanos();
    for (Optional<Cursor> next = due(now); next.isPresent(); next = due(now)) {
      walk(next.get());
    }
    List<NodeEffect> all = List.copyOf(effects);
    effects.clear();
    return all;
  }

  private Optional<Cursor> due(long now) {
    return admitted().stream().filter(cursor -> cursor.dueNanos() <= now).findFirst();
  }

  private void walk(Cursor cursor) {
    boolean goesOn = true;
    while (goesOn) {
      try {
        if (acting.isPresent()) {
          acting = Optional.empty();
          followDisk(cursor);
        }
        Optional<Flow.Op> op = cursor.next();
        if (op.isEmpty()) {
          ended(cursor);
        }
        goesOn = op.isPresent() && take(cursor, op.get());
      } catch (RuntimeException e) {
        failed(cursor, e);
      } catch (Error e) { // such as a full heap: the step must not count as done
        failed(cursor, new IllegalStateException(e.toString(), e));
        cursor.pauseUntil(node.after(AFTER_FAILURE));
        goesOn = false;
      }
    }
  }

  /** Returns false if the flow has to wait. */
  private boolean take(Cursor cursor, Flow.Op op) {
    if (op instanceof Flow.Run run) {
      acting = Optional.of(cursor);
      cursor.await(++jobs, Optional.empty());
      effects.add(new NodeEffect.Perform(jobs, run.action()));
      return false;
    } else if (op instanceof Flow.Ask<?> ask) {
      cursor.await(++jobs, Optional.of(ask));
      effects.add(new NodeEffect.Send(jobs, ask.query()));
      return false;
    } else if (op instanceof Flow.Pause pause) {
      cursor.pauseUntil(node.after(pause.time()));
      return false;
    } else if (op instanceof Flow.Enter enter) {
      publish(node.status().in(enter.state(), node.facts().nanos()));
      alone = Optional.empty();
      own(cursor);
    } else if (op instanceof Flow.Alone) {
      alone = Optional.of(cursor);
    } else if (op instanceof Flow.Show show) {
      publish(show.change().apply(node.status()));
    } else if (op instanceof Flow.Then then) {
      cursor.insert(then.rest().get());
    } else if (op instanceof Flow.Branch branch) {
      cursor.insert(branch.succeeded().get());
    } else if (op instanceof Flow.Reply reply) {
      cursor.reply(reply.failure()).ifPresent(effects::add);
    } else if (op instanceof Flow.Log log) {
      effects.add(log.line());
    }
    return true;
  }

  private void own(Cursor cursor) {
    if (!owner.equals(Optional.of(cursor))) {
      owner.ifPresent(this::cancel);
      owner
          .flatMap(former -> former.reply(Optional.of(new RejectedException(OVERTAKEN))))
          .ifPresent(effects::add);
      owner = Optional.of(cursor);
      requests.remove(cursor);
      watches.replaceAll((watch, its) -> its == cursor ? resting(watch) : its);
    }
  }

  private void followDisk(Cursor changer) {
    LocalStatus before = node.status();
    publish(before.as(node.facts().identity()));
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
      next.newsSince(node.status()).forEach(effects::add);
      node.publish(next);
      effects.add(new NodeEffect.Publish(next));
    }
  }

  private void ended(Cursor cursor) {
    cursor.reply(Optional.empty()).ifPresent(effects::add);
    requests.remove(cursor);
    alone = Optional.empty();
    owner = owner.filter(one -> one != cursor);
    watches.forEach(
        (watch, its) -> {
          if (its == cursor) {
            cursor.rewind();
            cursor.pauseUntil(node.after(woken.remove(watch) ? YIELD : watch.period()));
          }
        });
  }

  /** An unhandled failure changes the node's state only if the flow owns that state. */
  private void failed(Cursor cursor, RuntimeException cause) {
    cursor.failed(
        cause,
        unhandled -> {
          if (owner.equals(Optional.of(cursor))) {
            return NodeStart.failed(node, unhandled);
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
