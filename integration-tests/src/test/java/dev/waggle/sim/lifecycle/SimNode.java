package dev.waggle.sim.lifecycle;

import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState;
import dev.waggle.manager.core.membership.lifecycle.LocalStatus;
import dev.waggle.manager.core.membership.lifecycle.NodeEffect;
import dev.waggle.manager.core.membership.lifecycle.NodeEvent;
import dev.waggle.manager.core.membership.lifecycle.NodeFacts;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.manager.core.membership.lifecycle.NodeStepper;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.SimAlarm;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Drives a process's {@link NodeStepper} in virtual time, as {@code NodeLoop} does with threads.
 */
public final class SimNode {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Simulation world;
  private final SimHost host;
  private final long incarnation;
  private final NodeFacts facts;
  private final NodeStepper stepper;
  private final SimActions actions;
  private final SimQueries queries;
  private final SimAlarm alarm;
  private final Deque<NodeEvent> inbox = new ArrayDeque<>();
  private final Map<Long, NodeRequest> waiting = new TreeMap<>();
  private LocalStatus status;
  private long clients;
  private boolean isStepping;

  public SimNode(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
    this.incarnation = host.incarnation();
    this.facts = new SimFacts(world, host);
    this.stepper = new NodeStepper(facts);
    this.status =
        world.has(Bug.DISK_READ_AFTER_FIRST_ANSWER)
            ? LocalStatus.atStart(Optional.empty())
            : stepper.status();
    this.actions = new SimActions(world, host);
    this.queries = new SimQueries(world, host);
    this.alarm = new SimAlarm(world, host, () -> tell(new NodeEvent.TimePassed()));
  }

  public LocalNodeState state() {
    return status.state();
  }

  /** Returns the swarm status that {@code docker info} shows. */
  public LocalSwarm swarmInfo() {
    return status.describe(facts);
  }

  NodeFacts facts() {
    return facts;
  }

  public SimActions ports() {
    return actions;
  }

  public Collection<NodeRequest> unanswered() {
    return waiting.values();
  }

  public void request(NodeRequest request) {
    world.trace().line(host.name(), "is asked to " + request.getClass().getSimpleName());
    waiting.put(++clients, request);
    tell(new NodeEvent.Requested(clients, request));
  }

  /** Delivers an event. An event raised during a step is queued until that step ends. */
  public void tell(NodeEvent event) {
    inbox.add(event);
    if (isStepping) {
      return;
    }
    isStepping = true;
    while (!inbox.isEmpty() && host.incarnation() == incarnation) {
      stepper.step(inbox.remove()).forEach(this::carryOut);
    }
    isStepping = false;
    stepper.deadlineNanos().ifPresent(at -> alarm.within((at - facts.nanos()) / NANOS_PER_MILLI));
  }

  private void carryOut(NodeEffect effect) {
    if (effect instanceof NodeEffect.Publish publish) {
      LocalNodeState before = status.state();
      status = publish.status();
      world.lifecycle().published(host, before, this);
    } else if (effect instanceof NodeEffect.Perform perform) {
      actions.perform(perform.action(), new Job(perform.job()));
    } else if (effect instanceof NodeEffect.Send send) {
      queries.answer(send.query(), new Job(send.job()));
    } else if (effect instanceof NodeEffect.Reply reply) {
      world.invariants().require(waiting.remove(reply.client()) != null, "answered twice");
      reply.failure().ifPresent(world.lifecycle()::failed);
      String words = reply.failure().map(Throwable::getMessage).orElse("done");
      world.trace().line(host.name(), "answers: " + words);
    } else if (effect instanceof NodeEffect.Log line) {
      line.cause().ifPresent(world.lifecycle()::failed);
      world.trace().line(host.name(), "logs: " + line.message());
    }
    // A cancelled query may have been sent already, so here each runs to its end.
  }

  /** Receives the result of an action or a query. */
  final class Job {
    private final long number;

    private Job(long number) {
      this.number = number;
    }

    void completed(Object answer) {
      tell(new NodeEvent.Completed(number, answer));
    }

    public <A> Consumer<A> of(NodeQuery<A> query) {
      return answer -> completed(query.answer(answer));
    }

    public void failed(RuntimeException cause) {
      if (!world.has(Bug.FAILURE_SWALLOWED)) {
        tell(new NodeEvent.JobFailed(number, cause));
      }
    }
  }
}
