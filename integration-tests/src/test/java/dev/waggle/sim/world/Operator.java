package dev.waggle.sim.world;

import dev.waggle.manager.adapter.rest.stack.LogCodec;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.manager.core.commands.stack.StackCommand;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ResourceRequirements;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.manager.SimLog;
import dev.waggle.sim.manager.SimManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A simulated operator. Submits commands, and rereads the state if an outcome is unclear. */
public final class Operator {
  private static final long ANSWER = 7_000;
  private static final long ASK_AGAIN = 400;

  private final Simulation world;

  public Operator(Simulation world) {
    this.world = world;
  }

  /** Retries the command until {@code done} holds, which it must once acknowledged. */
  public void achieve(
      String what, Predicate<ClusterState> done, Function<ClusterState, Command<?>> command) {
    long end = world.now() + 10 * (Budgets.LEADER + ANSWER);
    world.trace().line("operator", what);
    while (world.now() < end) {
      Optional<SimManager> leader = world.leader();
      if (leader.isPresent()) {
        if (done.test(leader.get().state())) {
          return;
        }
        ask(what, leader.get(), done, command.apply(leader.get().state()));
      }
      world.pass(ASK_AGAIN);
    }
    throw new Invariants.Broken("the operator could not achieve: " + what, world);
  }

  /** Submits the command once, if there is a leader soon. The request may be refused or lost. */
  public void attempt(String what, Function<ClusterState, Command<?>> command) {
    if (world.leader().isEmpty()) {
      world.pass(SimLog.ELECTED_WITHIN);
    }
    world.trace().line("operator", what);
    world.leader().ifPresent(leader -> ask(what, leader, _ -> true, command.apply(leader.state())));
  }

  /** Submits the command once, and returns what a client would hear. */
  public <R> Verdict<R> call(String what, Command<R> command) {
    world.trace().line("operator", what);
    return world.passUntil(Budgets.LEADER, () -> world.leader().isPresent())
        ? ask(what, world.leader().orElseThrow(), _ -> true, command)
        : Verdict.refused(LeaderErrors.NO_LEADER);
  }

  private <R> Verdict<R> ask(
      String what, SimManager leader, Predicate<ClusterState> done, Command<R> command) {
    List<Verdict<R>> answers = new ArrayList<>();
    leader
        .host()
        .process(() ->
            leader.submit(
                command,
                Optional.of(new ForwardedRequest(world.idDice().id(), false)),
                verdict -> {
                  answers.add(verdict);
                  answered(what, leader, done, verdict);
                }));
    long end = world.now() + ANSWER;
    while (answers.isEmpty() && world.queue().runNext(end)) {
      // until the answer or the timeout
    }
    return answers.isEmpty() ? Verdict.refused(LeaderErrors.DEADLINE) : answers.getFirst();
  }

  private void answered(
      String what, SimManager leader, Predicate<ClusterState> done, Verdict<?> verdict) {
    if (Simulation.isAccepted(verdict)) {
      world.invariants().require(done.test(leader.state()), "acknowledged and not so: " + what);
    } else {
      world.trace().line("operator", what + ": " + verdict);
    }
  }

  public Simulation world() {
    return world;
  }

  // --- services

  public static ServiceSpec pinging(String name, long replicas) {
    ContainerSpec container = ContainerSpec.of("alpine");
    Resources little =
        new Resources(
            Optional.of(Descriptions.NANO_CPUS / 40),
            Optional.empty(),
            Optional.empty(),
            Extra.NONE);
    TaskSpec task = TaskSpec.of(container).withResources(reserving(little));
    return ServiceSpec.of(name, task, new ServiceMode.Replicated(Optional.of(replicas)));
  }

  public static ResourceRequirements reserving(Resources reserved) {
    return new ResourceRequirements(
        Optional.empty(), Optional.of(reserved), Optional.empty(), Optional.empty(), Extra.NONE);
  }

  public void create(String name, long replicas) {
    create(pinging(name, replicas));
  }

  public void create(ServiceSpec spec) {
    achieve(
        "create " + spec.nameOrEmpty() + ", " + spec.modeOrDefault(),
        state -> state.serviceNamed(spec.nameOrEmpty()).isPresent(),
        _ -> ServiceCommands.create(spec, Optional.empty()));
  }

  /** Changes the spec of a service until {@code done} holds. */
  public void update(
      String name, String what, Predicate<ServiceSpec> done, UnaryOperator<ServiceSpec> change) {
    achieve(
        "update " + name + " to " + what,
        state -> done.test(service(state, name).spec()),
        state -> changed(service(state, name), change));
  }

  /** Rolls the service back to its previous spec. */
  public void rollback(String name) {
    Optional<ServiceSpec> previous = service(world.state(), name).previousSpec();
    achieve(
        "rollback of " + name,
        state -> previous.filter(spec -> !spec.equals(service(state, name).spec())).isEmpty(),
        state ->
            ServiceCommands.rollback(
                service(state, name).id().value(),
                updateOf(service(state, name), service(state, name).spec())));
  }

  public void attemptRollback(String name) {
    attempt(
        "rollback of " + name,
        state ->
            ServiceCommands.rollback(
                name, updateOf(service(state, name), service(state, name).spec())));
  }

  public static Command<?> stackRollback(String stack) {
    return StackCommand.rollback(
        stack,
        new RollbackRequest(Optional.empty(), Optional.empty(), Optional.empty(), ""),
        (_, wanted) -> wanted,
        new LogCodec());
  }

  public static Command<?> changed(Service service, UnaryOperator<ServiceSpec> change) {
    return ServiceCommands.update(
        service.id().value(), updateOf(service, change.apply(service.spec())));
  }

  public static ServiceUpdate updateOf(Service service, ServiceSpec spec) {
    return new ServiceUpdate(service.version().index(), spec, Optional.empty(), AuthFrom.SPEC);
  }

  /** {@code service update --force} of a job: it runs anew. */
  public void runAgain(String name) {
    long next = iteration(service(world.state(), name)) + 1;
    achieve(
        "run " + next + " of " + name,
        state -> iteration(service(state, name)) >= next,
        state -> changed(service(state, name), spec -> spec));
  }

  public static long iteration(Service job) {
    return job.jobStatus().orElseThrow().jobIteration().index();
  }

  public void scale(String name, long replicas) {
    achieve(
        "scale " + name + " to " + replicas,
        state -> service(state, name).spec().replicas() == replicas,
        state -> changed(service(state, name), spec -> spec.withReplicas(replicas)));
  }

  public void remove(String name) {
    achieve(
        "remove " + name,
        state -> state.serviceNamed(name).isEmpty(),
        _ -> ServiceCommands.remove(name));
  }

  public static Service service(ClusterState state, String name) {
    return state.serviceNamed(name).orElseThrow();
  }

  // --- secrets and settings

  /** Returns a secret that replaces the one of its name. */
  public static SecretSpec replacing(String name, Map<String, String> labels, Payload data) {
    Map<String, String> all = new TreeMap<>(labels);
    all.put(Label.ON_CHANGE.key(), "replace");
    return new SecretSpec(
        Optional.of(name),
        Optional.of(all),
        Optional.of(data),
        Optional.empty(),
        Optional.empty(),
        Extra.NONE);
  }

  /** Stores or replaces the registry secret. */
  public void logIn(String prefix, Payload account) {
    SecretSpec spec = replacing("login", Map.of(Label.REGISTRY.key(), prefix), account);
    achieve(
        "a new login",
        state -> state.secretNamed("login").flatMap(one -> one.spec().data()).equals(spec.data()),
        _ -> SecretCommands.create(spec));
  }

  public void cleanUpAfter(Duration idle) {
    achieve(
        "clean-up",
        state -> state.cluster().orElseThrow().bookkeeping().settings().cleanup(),
        _ ->
            new SettingsChange(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(true),
                    Optional.of(idle),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty())
                .command());
  }

  // --- nodes

  public void availability(SimHost host, Availability wanted) {
    achieve(
        host + " becomes " + wanted.apiName(),
        state -> node(state, host).spec().availabilityOrDefault() == wanted,
        state ->
            NodeCommands.update(
                host.id().value(),
                node(state, host).version().index(),
                node(state, host).spec().withAvailability(wanted),
                () -> LogMembers.NONE));
  }

  /** Sets or removes a label of the node. */
  public void label(NodeId id, String key, Optional<String> value) {
    achieve(
        "label " + key + " of " + id + ": " + value.orElse("none"),
        state ->
            value.equals(state.nodes().get(id).map(node -> node.spec().labelsOrEmpty().get(key))),
        state -> {
          Node node = state.nodes().get(id).orElseThrow();
          Map<String, String> labels = new TreeMap<>(node.spec().labelsOrEmpty());
          labels.compute(key, (_, _) -> value.orElse(null));
          return NodeCommands.update(
              node.key(),
              node.version().index(),
              node.spec().withLabels(labels),
              () -> LogMembers.NONE);
        });
  }

  /** {@code node rm --force}. */
  public void removeNode(SimHost host) {
    achieve(
        "removal of " + host,
        state -> !state.nodes().contains(host.id()),
        _ -> NodeCommands.remove(host.id().value(), true));
  }

  public static Node node(ClusterState state, SimHost host) {
    return state.nodes().get(host.id()).orElseThrow();
  }

  public void awaitNodes(long budget, NodeState wanted, SimHost... hosts) {
    world.await(
        List.of(hosts) + " " + wanted,
        budget,
        () ->
            List.of(hosts).stream()
                .allMatch(host -> node(world.state(), host).status().state() == wanted));
  }

  /** Waits until these hosts are ready and have a session with the leader. */
  public void awaitSessions(SimHost... hosts) {
    awaitNodes(Budgets.SESSION, NodeState.READY, hosts);
    world.await(
        "sessions of " + List.of(hosts),
        Budgets.SESSION,
        () ->
            List.of(hosts).stream()
                .allMatch(host ->
                    world.leader().filter(l -> l.connected().contains(host.id())).isPresent()));
  }

  // --- running tasks

  /** Running tasks of the service that are still wanted, by host. */
  public Map<String, Integer> spread(String name) {
    Map<String, Integer> spread = new TreeMap<>();
    ClusterState state = world.state();
    state
        .serviceNamed(name)
        .ifPresent(service ->
            state.tasksOf(service.id()).stream()
                .filter(this::reallyRuns)
                .forEach(task -> spread.merge(hostOf(task).name(), 1, Integer::sum)));
    return spread;
  }

  private boolean reallyRuns(Task task) {
    return task.desiredState() == TaskState.RUNNING
        && task.state() == TaskState.RUNNING
        && hostOf(task).isPowered()
        && hostOf(task).containers().runs(task.id());
  }

  private SimHost hostOf(Task task) {
    return task.nodeId().flatMap(world::hostOf).orElseThrow();
  }

  public long awaitRunning(String name, long replicas, long budget) {
    return world.await(
        replicas + " running of " + name,
        budget,
        () ->
            world.leader().isPresent()
                && spread(name).values().stream().mapToInt(Integer::intValue).sum() == replicas
                && isQuiet(name, replicas));
  }

  private boolean isQuiet(String name, long replicas) {
    ClusterState state = world.state();
    return state.tasksOf(service(state, name).id()).stream()
            .filter(task -> !task.state().isTerminal())
            .filter(
                task -> task.nodeId().flatMap(world::hostOf).map(SimHost::isPowered).orElse(true))
            .count()
        == replicas;
  }
}
