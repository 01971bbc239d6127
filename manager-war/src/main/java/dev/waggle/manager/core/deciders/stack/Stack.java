package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.UpgradeRule;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.RemovedStack;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackContent;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.StackName;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The objects that carry a stack's label, and its revisions. */
public record Stack(ClusterState state, String name) {
  /** Returns the stack if the name is valid. The stack need not exist. */
  public static Verdict<Stack> named(ClusterState state, String name) {
    return StackName.fault(name)
        .map(why -> Verdict.<Stack>refused(Rejection.badParameter(why)))
        .orElseGet(() -> Verdict.accepted(new Stack(state, name)));
  }

  public static Verdict<Stack> existing(ClusterState state, String name) {
    return !state.hasStack(name)
        ? Verdict.refused(Rejection.notFound("stack", Printable.cut(name, 63)))
        : Verdict.accepted(new Stack(state, name));
  }

  /** Returns the stack's services, sorted by name. */
  public List<Service> services() {
    return state.servicesOfStack(name).stream()
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  public Optional<Service> service(String objectName) {
    return state
        .serviceNamed(objectName)
        .filter(found -> found.name().equals(objectName) && owns(found.spec().labelsOrEmpty()));
  }

  /** Returns the service, and then all of the stack's that it depends on, transitively. */
  public List<Service> withDependencies(String objectName) {
    Map<String, Service> found = new LinkedHashMap<>();
    Deque<String> next = new ArrayDeque<>(List.of(objectName));
    while (!next.isEmpty()) {
      service(next.remove())
          .filter(service -> found.putIfAbsent(service.name(), service) == null)
          .ifPresent(service -> next.addAll(service.policies().dependsOn()));
    }
    return List.copyOf(found.values());
  }

  /** The jobs without a schedule that the service waits for, also through others of its stack. */
  public static Stream<Service> migrationsOf(ClusterState state, Service service) {
    return service.stack().stream()
        .flatMap(stack -> new Stack(state, stack).withDependencies(service.name()).stream())
        .filter(one -> one.isUnscheduledJob() && !one.id().equals(service.id()));
  }

  public boolean owns(Map<String, String> labels) {
    return name.equals(labels.get(Labels.STACK));
  }

  /** Returns the stack's revisions, newest first. */
  public List<StackRevision> revisions() {
    return state.revisionsOf(name);
  }

  public Optional<StackRevision> newest() {
    return revisions().stream().findFirst();
  }

  public long newestNumber() {
    return newest().map(StackRevision::number).orElse(0L);
  }

  public Verdict<StackRevision> revision(long number) {
    return state
        .stackRevisions()
        .get(StackRevision.key(name, number))
        .map(Verdict::accepted)
        .orElseGet(() ->
            Verdict.refused(
                new Rejection.ByEngine(
                    Rejection.EngineKind.NOT_FOUND,
                    "stack %s has no revision %s: \"waggle stack history %s\" lists those that are kept"
                        .formatted(name, number, name))));
  }

  /** Call it right before values are stored. */
  public static Optional<Rejection> admitValues(Draft draft, DecisionContext context) {
    return UpgradeRule.require(draft, context, "storing a stack's values", new Release(0, 7));
  }

  public StackValues values() {
    return state.stackValues().get(name).orElseGet(new RevisionValues(this)::current);
  }

  /** The revision with the files that this one was made from. A state that was found has none. */
  public Optional<StackRevision> originOf(StackRevision revision) {
    return originOf(revision, "");
  }

  /** The same for one service, which a deploy may have left out. */
  public Optional<StackRevision> originOf(StackRevision revision, String service) {
    if (revision.source().isPresent() && !revision.leftOver().contains(service)) {
      return Optional.of(revision);
    }
    // A rollback also restores a service that its target has left out, if that has changed since.
    long previous = revision.number() - 1;
    boolean isSpared =
        revision.leftOver().contains(service)
            && revisions().stream()
                .filter(one -> one.number() == previous)
                .anyMatch(one -> one.specOf(service).equals(revision.specOf(service)));
    long from = isSpared ? previous : revision.summary().target().orElse(previous);
    return revisions().stream()
        .filter(one -> one.number() <= from)
        .findFirst()
        .flatMap(earlier -> originOf(earlier, service));
  }

  /** The number of the newest revision before this one that has worked, or else 0. */
  public long goodBefore(long number) {
    return revisions().stream()
        .filter(one -> one.number() < number && one.isGood())
        .findFirst()
        .map(StackRevision::number)
        .orElse(0L);
  }

  /** Returns how the Compose file is read. A stack without revisions was deployed by Docker. */
  public Dialect dialect() {
    return newest()
        .map(revision -> revision.summary().dialect())
        .or(() -> removed().map(RemovedStack::dialect))
        .orElse(state.hasStack(name) ? Dialect.DOCKER : Dialect.COMPOSE);
  }

  /** Returns the project's directory on the client. */
  public Optional<String> directory() {
    return newest()
        .flatMap(StackRevision::source)
        .flatMap(kept -> kept.source().directory())
        .or(() -> removed().flatMap(RemovedStack::directory));
  }

  Optional<RemovedStack> removed() {
    return state.hasStack(name) ? Optional.empty() : RemovedStacks.named(state, name);
  }

  public StackMemory memory() {
    return newest()
        .map(Stack::memoryOf)
        .or(() -> removed().map(RemovedStack::memory))
        .orElse(StackMemory.NONE);
  }

  /** Returns the base directories and volume names stored with the revision. */
  public static StackMemory memoryOf(StackRevision revision) {
    return revision.memory().orElse(StackMemory.NONE);
  }

  public boolean isNew() {
    return !state.hasStack(name) && removed().isEmpty();
  }

  /** Returns a service's name without the stack prefix, as in the Compose file. */
  public String shortName(String service) {
    return StackName.shortName(name, service);
  }

  /** Returns the stack's deployed services, networks, secrets and configs. */
  public StackContent content() {
    List<StackContent.Owned> payloads =
        Stream.concat(owned(state.secrets()), owned(state.configs())).toList();
    Set<String> ownedKeys =
        payloads.stream()
            .map(payload -> payload.secret() + payload.name())
            .collect(Collectors.toSet());
    return new StackContent(
        services().stream()
            .map(service ->
                PayloadReferences.withIdsOf(
                    declared(service),
                    objectName -> ownedKeys.contains(true + objectName),
                    objectName -> ownedKeys.contains(false + objectName)))
            .toList(),
        networks(),
        payloads);
  }

  public List<NetworkSpec> networks() {
    return state.networks().stream()
        .map(Network::spec)
        .filter(spec -> owns(spec.labelsOrEmpty()))
        .sorted(Comparator.comparing(NetworkSpec::nameOrEmpty))
        .toList();
  }

  private <T extends StoredObject & PayloadObject<T>> Stream<StackContent.Owned> owned(
      Table<?, T> all) {
    return all.stream()
        .filter(one -> !one.isSuperseded() && owns(one.spec().labelsOrEmpty()))
        .map(one ->
            new StackContent.Owned(
                one instanceof Secret, one.name(), one.key(), one.spec().labelsOrEmpty()))
        .sorted(Comparator.comparing(StackContent.Owned::name));
  }

  /** Returns the spec as a file would declare it, without a stop or the autoscaler's replicas. */
  ServiceSpec declared(Service service) {
    ServiceSpec spec = withNames(Stopped.start(service.spec()));
    return service
        .policies()
        .autoscale()
        .map(policy -> policy.specToStore(spec, policy.min()))
        .orElse(spec);
  }

  /** Replaces the network ids in the spec by names. */
  public ServiceSpec withNames(ServiceSpec spec) {
    return spec.withTaskTemplate(
        spec.taskTemplate()
            .map(task ->
                task.withNetworks(
                    task.networks().map(all -> all.stream().map(this::named).toList()))));
  }

  private NetworkAttachmentConfig named(NetworkAttachmentConfig config) {
    return config.withTarget(
        NetworkTargets.find(state, config).map(Network::name).or(config::target));
  }

  /**
   * The newest earlier revision that converged or was found running; else one that has not failed.
   * It is never a state in which services were scaled to 0 by hand.
   */
  public static Optional<StackRevision> lastGood(List<StackRevision> newestFirst) {
    List<StackRevision> earlier =
        IntStream.range(1, newestFirst.size())
            .filter(index -> !isFoundStopped(newestFirst.subList(index, newestFirst.size())))
            .mapToObj(newestFirst::get)
            .filter(one -> one.summary().state() != Rollout.FAILED)
            .toList();
    List<StackRevision> good = earlier.stream().filter(StackRevision::isGood).toList();
    return Stream.of(
            good.stream().filter(one -> !isOnlyStarted(newestFirst.get(0), one)),
            good.stream(),
            earlier.stream())
        .flatMap(Function.identity())
        .findFirst();
  }

  /** A deploy that has only started the stack again is no release to undo. */
  private static boolean isOnlyStarted(StackRevision newest, StackRevision earlier) {
    return newest.hasConverged()
        && newest.content().equals(earlier.content())
        && newest.leftOver().equals(earlier.leftOver())
        && newest.summary().dialect() == earlier.summary().dialect();
  }

  /** Whether the first was found with a service at 0 replicas that had some in the second. */
  private static boolean isFoundStopped(List<StackRevision> newestFirst) {
    StackRevision found = newestFirst.get(0);
    if (found.summary().origin() != RevisionSummary.Origin.FOUND) {
      return false;
    }
    Set<String> running = withReplicas(found);
    return newestFirst.size() == 1
        ? running.isEmpty()
            && found.content().services().stream().anyMatch(ServiceSpec::isReplicated)
        : found.content().services().stream()
            .map(ServiceSpec::nameOrEmpty)
            .filter(name -> !running.contains(name))
            .anyMatch(withReplicas(newestFirst.get(1))::contains);
  }

  private static Set<String> withReplicas(StackRevision revision) {
    return revision.content().services().stream()
        .filter(spec -> spec.isGlobal() || (spec.isReplicated() && spec.replicas() > 0))
        .map(ServiceSpec::nameOrEmpty)
        .collect(Collectors.toSet());
  }
}
