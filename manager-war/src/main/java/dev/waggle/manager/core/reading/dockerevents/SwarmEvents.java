package dev.waggle.manager.core.reading.dockerevents;

import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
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
    SwarmEvents made = new SwarmEvents(entry.decidedAt().orElse(seenAt));
    entry.events().forEach(e -> made.changed(e.before(), e.after(), e.isAsked()));
    return made.events;
  }

  /** Returns the events between two states, for changes that arrived as a snapshot. */
  public static List<SwarmEvent> between(ClusterState before, ClusterState after, Instant seenAt) {
    SwarmEvents made = new SwarmEvents(seenAt);
    Map<String, StoredObject> old = objects(before);
    Map<String, StoredObject> now = objects(after);
    // Removals come first: a new object may have taken the name.
    old.forEach(
        (key, object) -> {
          if (!now.containsKey(key)) {
            made.add(object, "remove", Map.of());
          }
        });
    now.forEach(
        (key, object) ->
            made.changed(Optional.ofNullable(old.get(key)), Optional.of(object), false));
    return made.events;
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

  private void changed(Optional<StoredObject> before, Optional<StoredObject> after, boolean asked) {
    if (after.isEmpty()) {
      before.ifPresent(object -> add(object, "remove", Map.of()));
    } else if (before.isEmpty()) {
      add(after.get(), "create", Map.of());
      if (isAllocated(after.get())) {
        // Docker allocates in a second step, and clients wait for it.
        add(after.get(), UPDATE, Map.of());
      }
    } else if (before.get() instanceof Service old && after.get() instanceof Service now) {
      service(old, now, asked);
    } else if (before.get() instanceof Node old && after.get() instanceof Node now) {
      node(old, now, asked);
    } else if (!before.equals(after)) {
      add(after.get(), UPDATE, Map.of());
    }
  }

  private static boolean isAllocated(StoredObject object) {
    return object instanceof Service service
        ? !service.endpoint().virtualIpsOrEmpty().isEmpty()
        : object instanceof Network network && network.driverState().isPresent();
  }

  private void service(Service old, Service now, boolean asked) {
    Map<String, String> changes = new TreeMap<>();
    pair(changes, "image", image(old), image(now));
    if (old.spec().modeOrDefault() instanceof ServiceMode.Replicated from
        && now.spec().modeOrDefault() instanceof ServiceMode.Replicated to) {
      pair(changes, "replicas", Long.toString(from.wantedTasks()), Long.toString(to.wantedTasks()));
    }
    boolean newSpec = asked || !old.spec().equals(now.spec());
    Optional<UpdateState> state = now.updateStatus().map(UpdateStatus::state);
    boolean moved = !old.updateStatus().equals(now.updateStatus());
    if (newSpec && moved && state.equals(Optional.of(UpdateState.UPDATING))) {
      // Docker stores the spec without a status, and begins the update in a second step.
      add(now, UPDATE, changes);
      add(now, UPDATE, Map.of("updatestate.new", UpdateState.UPDATING.apiName()));
      return;
    }
    Optional<UpdateState> oldState = old.updateStatus().map(UpdateStatus::state);
    if (state.isPresent() && !state.equals(oldState)) {
      oldState.ifPresent(was -> changes.put("updatestate.old", was.apiName()));
      changes.put("updatestate.new", state.get().apiName());
    }
    if (newSpec || moved || !old.endpoint().equals(now.endpoint())) {
      add(now, UPDATE, changes);
    }
  }

  private static String image(Service service) {
    return service.spec().taskTemplateOrEmpty().containerOrEmpty().image().orElse("");
  }

  private void node(Node old, Node now, boolean asked) {
    Map<String, String> changes = new TreeMap<>();
    pair(changes, "availability", availability(old), availability(now));
    pair(changes, "role", old.role().apiName(), now.role().apiName());
    pair(changes, "state", old.status().state().apiName(), now.status().state().apiName());
    if (asked
        || !changes.isEmpty()
        || !old.spec().equals(now.spec())
        || !old.status().equals(now.status())
        || !old.description().equals(now.description())) {
      add(now, UPDATE, changes);
    }
  }

  private static String availability(Node node) {
    return node.spec().availabilityOrDefault().apiName();
  }

  private static void pair(Map<String, String> changes, String name, String old, String now) {
    if (!old.equals(now)) {
      changes.put(name + ".old", old);
      changes.put(name + ".new", now);
    }
  }

  private void add(StoredObject object, String action, Map<String, String> changes) {
    if (object instanceof Service service) {
      add("service", action, object, service.name(), changes);
    } else if (object instanceof Node node) {
      add(
          "node",
          action,
          object,
          node.spec().name().filter(name -> !name.isEmpty()).orElse(node.hostname()),
          changes);
    } else if (object instanceof Network network) {
      add("network", action, object, network.name(), changes);
    } else if (object instanceof Secret secret) {
      add("secret", action, object, secret.name(), changes);
    } else if (object instanceof Config config) {
      add("config", action, object, config.name(), changes);
    }
  }

  private void add(
      String type, String action, StoredObject object, String name, Map<String, String> changes) {
    Map<String, String> attributes = new TreeMap<>(changes);
    attributes.put("name", name);
    attributes.replaceAll(
        (key, value) -> value.substring(0, Math.min(value.length(), LONGEST_VALUE)));
    // Space events a nanosecond apart, so that a client can resume after any of them.
    events.add(
        new SwarmEvent(type, action, object.key(), attributes, time.plusNanos(events.size())));
  }
}
