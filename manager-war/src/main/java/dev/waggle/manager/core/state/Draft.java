package dev.waggle.manager.core.state;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.DataHint;
import dev.waggle.model.policy.Label;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The newest committed state with the changes of one round on top. Commands and deciders write here
 * and see what those before them wrote; at the end of the round it becomes one transaction.
 * Confined to the thread that decides.
 */
public final class Draft {
  private final ClusterState base;
  private ClusterState working;
  private final LinkedHashMap<ObjectRef, Change> changes;
  private final List<AnsweredRequest> answered;
  private final DirtyMarks marks;
  private final Set<ServiceId> writtenServices = new HashSet<>();
  private final Set<String> renewedMoves = new HashSet<>();
  private final List<ImagePullRequest> pullRequests = new ArrayList<>();
  private final Map<ServiceId, DataHint> dataHints = new HashMap<>();
  private final Map<String, DataHint> searchedAhead = new HashMap<>();

  /** The events since the last round. All forks share this list. */
  private final List<ClusterEvent> events;

  private boolean fullCheck;
  private boolean backlogged;
  private Optional<String> actor = Optional.empty();
  private Optional<String> policy = Optional.empty();

  /** Objects before what refers to them, removals last: every prefix of it is a valid state. */
  private static final Comparator<Change> ORDER =
      Comparator.<Change, Boolean>comparing(Change.Remove.class::isInstance)
          .thenComparing(change -> change.ref().kind());

  public Draft(ClusterState base) {
    this(base, base, new LinkedHashMap<>(), new ArrayList<>(), new DirtyMarks(), new ArrayList<>());
  }

  private Draft(
      ClusterState base,
      ClusterState working,
      LinkedHashMap<ObjectRef, Change> changes,
      List<AnsweredRequest> answered,
      DirtyMarks marks,
      List<ClusterEvent> events) {
    this.base = base;
    this.working = working;
    this.changes = changes;
    this.answered = answered;
    this.marks = marks;
    this.events = events;
  }

  /** The committed state that the round started from. */
  public ClusterState base() {
    return base;
  }

  /** The state as it will be if the round commits. Versions are those of the committed objects. */
  public ClusterState state() {
    return working;
  }

  /** Create or replace an object; equal content is no change. */
  public void put(StoredObject given) {
    StoredObject object =
        given instanceof Node node && hasNewSpec(node)
            ? node.withSpecSince(OptionalLong.empty())
            : given;
    Optional<StoredObject> before = working.current(object);
    if (before.filter(object::equals).isEmpty()) {
      StateBuilder next = new StateBuilder(working);
      put(next, before, object);
      working = next.build();
    }
  }

  /** Puts many tasks, and builds the new state only once. */
  public void putTasks(List<Task> tasks) {
    StateBuilder next = new StateBuilder(working);
    for (Task task : tasks) {
      Optional<StoredObject> before = next.tables.current(task);
      if (before.filter(task::equals).isEmpty()) {
        put(next, before, task);
      }
    }
    working = next.build();
  }

  private void put(StateBuilder next, Optional<StoredObject> before, StoredObject after) {
    touch(before, Optional.of(after));
    next.change(before, Optional.of(after));
    changes.compute(
        ObjectRef.of(after),
        (_, existing) -> {
          Optional<Change> earlier = Optional.ofNullable(existing);
          long version =
              earlier.map(Change::priorVersion).orElseGet(() -> Change.versionOf(before));
          return new Change.Put(after, version, author(earlier));
        });
  }

  private boolean hasNewSpec(Node node) {
    return base.nodes().get(node.id()).filter(old -> old.spec().equals(node.spec())).isEmpty();
  }

  /** Remove an object; one that does not exist is no change. */
  public void remove(ObjectRef ref) {
    Optional<StoredObject> before = working.find(ref);
    if (before.isEmpty()) {
      return;
    }
    marks.add(before.get());
    if (base.find(ref).isPresent()) {
      Optional<Change> earlier = Optional.ofNullable(changes.get(ref));
      changes.put(
          ref, new Change.Remove(ref.kind(), ref.key(), committedVersion(ref), author(earlier)));
    } else {
      changes.remove(ref);
    }
    StateBuilder next = new StateBuilder(working);
    next.change(before, Optional.empty());
    working = next.build();
  }

  public void remove(StoredObject object) {
    remove(ObjectRef.of(object));
  }

  /** Runs a decision, and attributes its changes to {@code caller}. */
  public <T> T onBehalfOf(String caller, Supplier<T> decision) {
    Optional<String> outer = actor;
    actor = Optional.of(caller);
    try {
      return decision.get();
    } finally {
      actor = outer;
    }
  }

  public Optional<String> actor() {
    return actor;
  }

  /** Runs a decision, and attributes its changes to the policy with that label. */
  public void byPolicy(Label label, Runnable decision) {
    policy = Optional.of(label.key());
    try {
      decision.run();
    } finally {
      policy = Optional.empty();
    }
  }

  // If a decider amends an object that a caller changed in this round, the caller stays the author.
  private Optional<String> author(Optional<Change> earlier) {
    return policy.isEmpty() && actor.isPresent()
        ? actor
        : earlier.flatMap(Change::by).or(() -> policy);
  }

  /**
   * Whether a client that read {@code version} may change the object: it is the committed one and
   * nothing in this round has changed the object yet. Changes by policies, such as autoscaling, and
   * by a node's reports are ignored.
   */
  public boolean isCurrent(StoredObject object, long version) {
    ObjectRef ref = ObjectRef.of(object);
    return (committedVersion(ref) == version && base.find(ref).equals(working.find(ref)))
        || (object instanceof Service service && service.hasSpecOfVersion(version))
        || (object instanceof Node node && node.hasSpecOfVersion(version));
  }

  private long committedVersion(ObjectRef ref) {
    return Change.versionOf(base.find(ref));
  }

  public void markDirty(ServiceId service) {
    marks.add(service);
  }

  /** Records that a client has written the service in this round, even if unchanged. */
  public void markWritten(ServiceId service) {
    writtenServices.add(service);
  }

  public Set<ServiceId> writtenServices() {
    return Collections.unmodifiableSet(writtenServices);
  }

  /** Renews the lease of a move of data, which is soft state. */
  public void renewMove(String id) {
    renewedMoves.add(id);
  }

  public boolean isMoveRenewed(String id) {
    return renewedMoves.contains(id);
  }

  public void requestPull(ImagePullRequest pullRequest) {
    pullRequests.add(pullRequest);
  }

  public List<ImagePullRequest> pullRequests() {
    return Collections.unmodifiableList(pullRequests);
  }

  /** Records where a deploy found the service's data, for this round's new tasks. */
  public void setDataHint(ServiceId service, DataHint hint) {
    dataHints.put(service, hint);
  }

  public DataHint dataHint(ServiceId service) {
    return dataHints.getOrDefault(service, DataHint.NONE);
  }

  /** This round's answers about data that updates add, by key. Only a final one is "searched". */
  public Map<String, DataHint> searchedAhead() {
    return searchedAhead;
  }

  public void markDirty(NodeId node) {
    marks.add(node);
  }

  /** Marks the objects that an event of an earlier round affects. */
  public void markDirty(ClusterEvent event) {
    touch(event.before(), event.after());
    events.add(event);
  }

  /** Marks the object as if it had changed. */
  public void markDirty(StoredObject object) {
    marks.add(object);
  }

  /** Marks all services and nodes, for when it is unknown what has changed. */
  public void requestFullCheck() {
    fullCheck = true;
    working.services().keys().forEach(this::markDirty);
    working.servicesWithTasks().forEach(this::markDirty);
    working.nodes().keys().forEach(this::markDirty);
  }

  /** Whether a service or a node must be checked in this round. */
  public boolean hasDirtyObjects() {
    return !marks.services.isEmpty() || !marks.dirtyNodes.isEmpty();
  }

  /** Whether deciders must check all objects, because the list of events is incomplete. */
  public boolean isFullCheck() {
    return fullCheck;
  }

  private void touch(Optional<StoredObject> before, Optional<StoredObject> after) {
    before.ifPresent(marks::add);
    after.ifPresent(marks::add);
  }

  /** Asks the deciders to keep this round short, because commands wait for the next. */
  public void markBacklogged() {
    backlogged = true;
  }

  public boolean isBacklogged() {
    return backlogged;
  }

  public boolean allSlotsDirty(ServiceId service) {
    return marks.fullyDirty.contains(service);
  }

  /** The tasks whose slots must be checked, as they were before and after each change. */
  public List<Task> dirtyTasks(ServiceId service) {
    return marks.tasksOf(service);
  }

  /** Returns the tasks in the service's dirty slots, cached until the service is marked again. */
  public List<Task> inDirtySlots(ServiceId service, Supplier<List<Task>> loader) {
    return marks.taskCache.computeIfAbsent(service, _ -> loader.get());
  }

  /** Ids of services that changed since the last round or in this one, also removed ones. */
  public SortedSet<ServiceId> dirtyServices() {
    return new TreeSet<>(marks.services.keySet());
  }

  /** Ids of nodes that changed, or whose tasks did, since the last round. Includes removed ones. */
  public SortedSet<NodeId> dirtyNodes() {
    return new TreeSet<>(marks.dirtyNodes);
  }

  /** Returns the nodes that changed themselves, and not only in their tasks. */
  public SortedSet<NodeId> changedNodes() {
    return new TreeSet<>(marks.changedNodes);
  }

  /** Ids of tasks that changed since the last round or in this one, also removed ones. */
  public Set<TaskId> changedTasks() {
    return changedKeys(ObjectKind.TASK)
        .map(TaskId::new)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the networks that changed since the last round or in this one. */
  public SortedSet<NetworkId> changedNetworks() {
    return changedKeys(ObjectKind.NETWORK)
        .map(NetworkId::new)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Stream<String> changedKeys(ObjectKind kind) {
    return Stream.concat(events.stream().map(ClusterEvent::ref), changes.keySet().stream())
        .filter(ref -> ref.kind() == kind)
        .map(ObjectRef::key);
  }

  /** What was applied since the last round, unless the draft {@link #isFullCheck}. */
  public List<ClusterEvent> events() {
    return Collections.unmodifiableList(events);
  }

  /** Returns whether the object differs from its committed version. */
  public boolean hasChanged(StoredObject object) {
    return !base.find(ObjectRef.of(object)).equals(Optional.of(object));
  }

  /** Remember a forwarded request together with its effects. */
  public void recordAnswer(AnsweredRequest request) {
    answered.add(request);
  }

  /** The forwarded request of this id, if it was answered before or in this round. */
  public Optional<AnsweredRequest> answered(String requestId) {
    return answered.stream()
        .filter(request -> request.requestId().equals(requestId))
        .findFirst()
        .or(() -> base.answered(requestId));
  }

  /** A copy to try a command on: dropped when the command is refused. */
  public Draft fork() {
    Draft copy =
        new Draft(
            base,
            working,
            new LinkedHashMap<>(changes),
            new ArrayList<>(answered),
            marks.copy(),
            events);
    copy.fullCheck = fullCheck;
    copy.backlogged = backlogged;
    copy.writtenServices.addAll(writtenServices);
    copy.renewedMoves.addAll(renewedMoves);
    copy.pullRequests.addAll(pullRequests);
    copy.dataHints.putAll(dataHints);
    copy.searchedAhead.putAll(searchedAhead);
    return copy;
  }

  public boolean isUnchanged() {
    return changes.isEmpty() && answered.isEmpty();
  }

  /** A view of the changes, which saves sorting them. */
  public Collection<Change> unorderedChanges() {
    return Collections.unmodifiableCollection(changes.values());
  }

  /** What was decided, as one transaction of {@code term} at {@code clusterMillis}. */
  public Transaction toTransaction(long term, long clusterMillis) {
    List<Change> ordered = changes.values().stream().sorted(ORDER).toList();
    return new Transaction(term, clusterMillis, answered, ordered);
  }
}
