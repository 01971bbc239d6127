package dev.waggle.manager.core.reading.dockerevents;

import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.service.ServiceMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Derives Docker events from state changes. Tasks and internal bookkeeping cause none. */
public final class SwarmEvents {
  private static final int LONGEST_VALUE = 1_000;
  private static final String UPDATE = "update";

  private final Instant time;
  private final List<SwarmEvent> events = new ArrayList<>();

  private SwarmEvents(Instant time) {
    this.time = time;
  }

  /**
   * Returns the events of one log entry, in order.
   *
   * @param seenAt the time for an entry that does not say when it was decided
   */
  public static List<SwarmEvent> of(Applied entry, Instant seenAt) {
    SwarmEvents collector = new SwarmEvents(entry.decidedAt().orElse(seenAt));
    entry.events().forEach(e -> collector.addChange(e.before(), e.after(), e.isRequested()));
    return collector.events;
  }

  /** Returns the events between two states, for changes that arrived as a snapshot. */
  public static List<SwarmEvent> between(ClusterState before, ClusterState after, Instant seenAt) {
    SwarmEvents collector = new SwarmEvents(seenAt);
    Map<String, StoredObject> old = objects(before);
    Map<String, StoredObject> next = objects(after);
    // Removals come first: a new object may have taken the name.
    old.forEach((key, object) -> {
      if (!next.containsKey(key)) {
        collector.add(object, "remove", Map.of());
      }
    });
    next.forEach((key, object) ->
        collector.addChange(Optional.ofNullable(old.get(key)), Optional.of(object), false));
    return collector.events;
  }

  private static Map<String, StoredObject> objects(ClusterState state) {
    Map<String, StoredObject> all = new LinkedHashMap<>();
    Consumer<StoredObject> add = object -> all.put(object.key(), object);
    state.nodes().stream().forEach(add);
    state.networks().stream().forEach(add);
    state.secrets().stream().forEach(add);
    state.configs().stream().forEach(add);
    state.services().stream().forEach(add);
    return all;
  }

  private void addChange(
      Optional<StoredObject> before, Optional<StoredObject> after, boolean byClient) {
    if (after.isEmpty()) {
      before.ifPresent(object -> add(object, "remove", Map.of()));
    } else if (before.isEmpty()) {
      add(after.get(), "create", Map.of());
      if (isAllocated(after.get())) {
        // Docker allocates in a second step, and clients wait for it.
        add(after.get(), UPDATE, Map.of());
      }
    } else if (before.get() instanceof Service old && after.get() instanceof Service next) {
      addService(old, next, byClient);
    } else if (before.get() instanceof Node old && after.get() instanceof Node next) {
      addNode(old, next, byClient);
    } else if (!before.equals(after)) {
      add(after.get(), UPDATE, Map.of());
    }
  }

  private static boolean isAllocated(StoredObject object) {
    return object instanceof Service service
        ? !service.endpoint().virtualIpsOrEmpty().isEmpty()
        : object instanceof Network network && network.driverState().isPresent();
  }

  private void addService(Service old, Service next, boolean byClient) {
    Map<String, String> changes = new TreeMap<>();
    putDiff(changes, "image", image(old), image(next));
    if (old.spec().modeOrDefault() instanceof ServiceMode.Replicated from
        && next.spec().modeOrDefault() instanceof ServiceMode.Replicated to) {
      putDiff(
          changes, "replicas", Long.toString(from.wantedTasks()), Long.toString(to.wantedTasks()));
    }
    boolean newSpec = byClient || !old.spec().equals(next.spec());
    Optional<UpdateState> state = next.updateStatus().map(UpdateStatus::state);
    boolean statusChanged = !old.updateStatus().equals(next.updateStatus());
    if (newSpec && statusChanged && state.equals(Optional.of(UpdateState.UPDATING))) {
      // Docker stores the spec without a status, and begins the update in a second step.
      add(next, UPDATE, changes);
      add(next, UPDATE, Map.of("updatestate.new", UpdateState.UPDATING.apiName()));
      return;
    }
    Optional<UpdateState> oldState = old.updateStatus().map(UpdateStatus::state);
    if (state.isPresent() && !state.equals(oldState)) {
      oldState.ifPresent(was -> changes.put("updatestate.old", was.apiName()));
      changes.put("updatestate.new", state.get().apiName());
    }
    if (newSpec || statusChanged || !old.endpoint().equals(next.endpoint())) {
      add(next, UPDATE, changes);
    }
  }

  private static String image(Service service) {
    return service.spec().imageOrEmpty();
  }

  private void addNode(Node old, Node next, boolean byClient) {
    Map<String, String> changes = new TreeMap<>();
    putDiff(changes, "availability", availability(old), availability(next));
    putDiff(changes, "role", old.role().apiName(), next.role().apiName());
    putDiff(changes, "state", old.status().state().apiName(), next.status().state().apiName());
    if (byClient
        || !changes.isEmpty()
        || !old.spec().equals(next.spec())
        || !old.status().equals(next.status())
        || !old.description().equals(next.description())) {
      add(next, UPDATE, changes);
    }
  }

  private static String availability(Node node) {
    return node.spec().availabilityOrDefault().apiName();
  }

  private static void putDiff(Map<String, String> changes, String name, String old, String next) {
    if (!old.equals(next)) {
      changes.put(name + ".old", old);
      changes.put(name + ".new", next);
    }
  }

  private void add(StoredObject object, String action, Map<String, String> changes) {
    switch (object) {
      case Service service -> add("service", action, object, service.name(), changes);
      case Node node ->
          add(
              "node",
              action,
              object,
              node.spec().name().filter(name -> !name.isEmpty()).orElse(node.hostname()),
              changes);
      case Network network -> add("network", action, object, network.name(), changes);
      case Secret secret -> add("secret", action, object, secret.name(), changes);
      case Config config -> add("config", action, object, config.name(), changes);
      case Task _,
          Volume _,
          Cluster _,
          RetainedSpec _,
          ConsoleSession _,
          StackRevision _,
          StackValues _,
          StoredImage _ -> {}
    }
  }

  private void add(
      String type, String action, StoredObject object, String name, Map<String, String> changes) {
    Map<String, String> attributes = new TreeMap<>(changes);
    attributes.put("name", name);
    attributes.replaceAll(
        (_, value) -> value.substring(0, Math.min(value.length(), LONGEST_VALUE)));
    // Space events a nanosecond apart, so that a client can resume after any of them.
    events.add(
        new SwarmEvent(type, action, object.key(), attributes, time.plusNanos(events.size())));
  }
}
