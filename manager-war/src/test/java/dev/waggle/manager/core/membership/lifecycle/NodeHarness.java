package dev.waggle.manager.core.membership.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Inactive;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Worker;
import dev.waggle.protocol.NodeIdentity;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Drives a {@link NodeStepper} in virtual time. A job, which is an action or a query, ends at once
 * unless its kind is held. {@link MemoryNode} answers what is not scripted.
 */
final class NodeHarness {
  final MemoryNode facts;
  private final NodeStepper stepper;
  private final List<NodeEffect> effects = new ArrayList<>();
  private final Map<Long, Object> jobs = new LinkedHashMap<>();
  private final Map<Long, Object> open = new LinkedHashMap<>();
  private final Set<Class<?>> held = new HashSet<>();
  private final Map<Class<?>, Function<Object, ?>> scripts = new HashMap<>();
  private final List<Client> clients = new ArrayList<>();
  private int changes;
  private Predicate<Object> fails = _ -> false;

  /** The sender of a request. Success and failure both require exactly one reply. */
  record Client(List<Optional<RuntimeException>> replies) {
    void assertWaits() {
      assertThat(replies).isEmpty();
    }

    void assertSucceeded() {
      assertThat(replies).containsExactly(Optional.empty());
    }

    RuntimeException failure() {
      assertThat(replies).hasSize(1);
      return replies.getFirst().orElseThrow();
    }
  }

  /** Creates a node that is in no swarm. */
  NodeHarness() {
    this(new MemoryNode(Optional.empty()));
  }

  NodeHarness(NodeIdentity self) {
    this(new MemoryNode(Optional.of(self)));
  }

  private NodeHarness(MemoryNode facts) {
    this.facts = facts;
    this.stepper = new NodeStepper(facts);
  }

  <A, Q extends NodeQuery<A>> void on(Class<Q> kind, Function<Q, A> answer) {
    scripts.put(kind, query -> answer.apply(kind.cast(query)));
  }

  /** Makes the matching jobs fail without effect, with the message "broken". */
  void fail(Predicate<Object> which) {
    fails = which;
  }

  void hold(Class<?> kind) {
    held.add(kind);
  }

  /** Completes the held jobs, even cancelled ones, whose answers may already be in flight. */
  void release(Class<?> kind) {
    held.remove(kind);
    settle();
  }

  /** Signals a state change during each of the next {@code times} jobs. */
  void churn(int times) {
    changes = times;
    step(new NodeEvent.StateChanged());
  }

  void start() {
    jump(Duration.ZERO);
  }

  Client request(NodeRequest request) {
    Client client = new Client(new ArrayList<>());
    clients.add(client);
    step(new NodeEvent.Requested(clients.size() - 1, request));
    settle();
    return client;
  }

  /** Advances time, with a step at each deadline. */
  void pass(int seconds) {
    long end = facts.nanos + Duration.ofSeconds(seconds).toNanos();
    while (facts.nanos < end) {
      long next = Math.min(end, stepper.deadlineNanos().orElse(end));
      jump(Duration.ofNanos(Math.max(0, next - facts.nanos)));
    }
  }

  /** Advances time in one step, so that each watch polls at most once. */
  void jump(Duration time) {
    facts.nanos += time.toNanos();
    facts.now = facts.now.plus(time);
    step(new NodeEvent.TimePassed());
    settle();
  }

  private void settle() {
    int steps = 0;
    for (Optional<Long> job = nextJob(); job.isPresent(); job = nextJob()) {
      assertThat(++steps).as("jobs without a pause").isLessThan(1_000);
      if (changes-- > 0) {
        step(new NodeEvent.StateChanged());
      }
      step(outcome(job.get(), Objects.requireNonNull(open.remove(job.get()))));
    }
  }

  private Optional<Long> nextJob() {
    return open.entrySet().stream()
        .filter(job -> !held.contains(job.getValue().getClass()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private NodeEvent outcome(long number, Object job) {
    if (fails.test(job)) {
      return new NodeEvent.JobFailed(number, new IllegalStateException("broken"));
    }
    try {
      if (job instanceof NodeQuery<?> query) {
        return new NodeEvent.Completed(
            number, scripts.getOrDefault(job.getClass(), _ -> facts.answer(query)).apply(job));
      }
      facts.perform((NodeAction) job);
      return new NodeEvent.Completed(number, true);
    } catch (RuntimeException e) {
      return new NodeEvent.JobFailed(number, e);
    }
  }

  private void step(NodeEvent event) {
    for (NodeEffect effect : stepper.step(event)) {
      effects.add(effect);
      if (effect instanceof NodeEffect.Perform perform) {
        begin(perform.job(), perform.action());
      } else if (effect instanceof NodeEffect.Send send) {
        begin(send.job(), send.query());
      } else if (effect instanceof NodeEffect.Reply reply) {
        clients.get((int) reply.client()).replies().add(reply.failure());
      }
    }
  }

  private void begin(long number, Object job) {
    jobs.put(number, job);
    open.put(number, job);
  }

  /** The actions or queries of that kind that were begun, in order. */
  <T> List<T> jobs(Class<T> kind) {
    return only(kind, jobs.values());
  }

  <T extends NodeEffect> List<T> effects(Class<T> kind) {
    return only(kind, effects);
  }

  private static <T> List<T> only(Class<T> kind, Collection<?> all) {
    return all.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  boolean wasCancelled(Class<?> kind) {
    return effects(NodeEffect.Cancel.class).stream()
        .anyMatch(cancel -> kind.isInstance(jobs.get(cancel.job())));
  }

  List<String> logged(Level level) {
    return effects(NodeEffect.Log.class).stream()
        .filter(line -> line.level() == level)
        .map(NodeEffect.Log::message)
        .toList();
  }

  /** Forgets the record of jobs and effects. */
  void forget() {
    jobs.clear();
    effects.clear();
  }

  LocalStatus status() {
    return stepper.status();
  }

  LocalNodeState state() {
    return status().state();
  }

  LocalSwarm info() {
    return status().describe(facts);
  }

  NodeIdentity self() {
    return facts.identity().orElseThrow();
  }

  /** Asserts that no operation is half done: state, disk, port and log agree. */
  void assertWhole() {
    Optional<NodeIdentity> self = facts.identity();
    boolean manages = self.flatMap(NodeIdentity::raftMember).isPresent();
    LocalNodeState member = manages ? new Manager() : new Worker();
    assertThat(state()).isEqualTo(self.isPresent() ? member : new Inactive());
    assertThat(status().identity()).isEqualTo(self);
    assertThat(info().state())
        .isEqualTo(self.isPresent() ? LocalSwarm.State.ACTIVE : LocalSwarm.State.INACTIVE);
    assertThat(facts.portOpen).as("open port").isEqualTo(self.isPresent());
    assertThat(facts.log().isPresent()).as("open log").isEqualTo(manages);
    assertThat(facts.pendingJoin()).isEmpty();
  }
}
