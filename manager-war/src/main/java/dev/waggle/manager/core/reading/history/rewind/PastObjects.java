package dev.waggle.manager.core.reading.history.rewind;

import dev.waggle.manager.core.reading.history.ChangedPart;
import dev.waggle.manager.core.reading.history.HistoryFacts;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.PolicyRow;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.NodeStatus;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.ConfigSpecBuilder;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.SecretSpecBuilder;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.network.NetworkSpecBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Rewinds nodes, networks, secrets and configs to an earlier time. */
record PastObjects(Draft draft, Unknowns unknowns) {
  void rewind(Traces traces) {
    traces.of(ObjectKind.NODE).forEach(trace -> draft.put(node(trace, traces.at())));
    for (ObjectKind kind : List.of(ObjectKind.NETWORK, ObjectKind.SECRET, ObjectKind.CONFIG)) {
      for (Trace trace : traces.of(kind)) {
        Optional<StoredObject> current =
            draft.base().find(new ObjectRef(kind, trace.nextRow().id()));
        if (current.isPresent() && trace.otherParts().contains(ChangedPart.REPLACED)) {
          draft.put(unreplaced(current.get(), trace.changedAt().orElse(traces.at())));
        } else if (current.isEmpty()
            && trace.pastRow().filter(ChangedPart::isReplacement).isEmpty()) {
          unknowns.add(Unknowns.Kind.REMOVED, trace.nextRow().type() + " " + trace.name());
          draft.put(placeholder(kind, trace, trace.changedAt().orElse(traces.at())));
        }
      }
    }
  }

  private static StoredObject unreplaced(StoredObject payload, Instant changedAt) {
    if (payload instanceof Secret secret) {
      return secret.withBookkeeping(Optional.empty()).withUpdatedAt(changedAt);
    }
    return payload instanceof Config config
        ? config.withBookkeeping(Optional.empty()).withUpdatedAt(changedAt)
        : payload;
  }

  private Node node(Trace trace, Instant at) {
    NodeId id = new NodeId(trace.nextRow().id());
    Node node = draft.base().nodes().get(id).orElseGet(() -> removedNode(id, trace, at));
    unknowns.addChanged(trace);
    Optional<Role> role = trace.valueOf(ChangedPart.ROLE).flatMap(Role::fromApi);
    NodeSpec spec = role.map(node.spec()::withRole).orElse(node.spec());
    spec =
        trace
            .valueOf(ChangedPart.AVAILABILITY)
            .flatMap(Availability::fromApi)
            .map(spec::withAvailability)
            .orElse(spec);
    return node.withSpec(spec)
        .withStatus(status(trace).withAddr(node.status().addr()))
        .withUpdatedAt(trace.changedAt().orElse(node.createdAt()))
        .withBookkeeping(
            node.bookkeeping()
                .withObservedRole(role.orElse(node.role()))
                .withDownSinceMillis(OptionalLong.empty()));
  }

  /** Returns the node's status at the time. Without an earlier row, infers it from the next. */
  private NodeStatus status(Trace trace) {
    Optional<HistoryFacts> facts = trace.pastRow().map(HistoryRow::facts);
    if (facts.isEmpty()) {
      unknowns.add(Unknowns.Kind.INFERRED, "node " + trace.name());
      HistoryFacts after = trace.nextRow().facts();
      NodeState next = after.state().flatMap(NodeState::fromApi).orElse(NodeState.UNKNOWN);
      if (after.changed().isPresent()) {
        return NodeStatus.of(next);
      }
      return NodeStatus.of(next == NodeState.DOWN ? NodeState.READY : NodeState.UNKNOWN);
    }
    return NodeStatus.of(facts.get().state().flatMap(NodeState::fromApi).orElse(NodeState.UNKNOWN))
        .withMessage(
            trace
                .pastRow()
                .filter(row -> !new PolicyRow(row).isBy(Label.CLEANUP))
                .flatMap(row -> row.facts().message()));
  }

  private Node removedNode(NodeId id, Trace trace, Instant at) {
    String name = trace.nextRow().facts().name().orElse("");
    unknowns.add(Unknowns.Kind.REMOVED, "node " + name);
    return new Node(
        id,
        Version.NONE,
        at,
        at,
        NodeSpec.of(Role.WORKER, Availability.ACTIVE),
        NodeDescription.EMPTY.withHostname(Optional.of(name)),
        NodeStatus.of(NodeState.UNKNOWN),
        Optional.empty(),
        Node.Bookkeeping.WORKER);
  }

  private static StoredObject placeholder(ObjectKind kind, Trace trace, Instant at) {
    String id = trace.nextRow().id();
    Optional<String> name = Optional.of(trace.name());
    if (kind == ObjectKind.SECRET) {
      SecretSpec spec = SecretSpecBuilder.builder().name(name).extra(Extra.NONE).build();
      return new Secret(new SecretId(id), Version.NONE, at, at, spec);
    }
    if (kind == ObjectKind.CONFIG) {
      ConfigSpec spec = ConfigSpecBuilder.builder().name(name).extra(Extra.NONE).build();
      return new Config(new ConfigId(id), Version.NONE, at, at, spec);
    }
    NetworkSpec spec = NetworkSpecBuilder.builder().name(name).extra(Extra.NONE).build();
    return new Network(
        new NetworkId(id), Version.NONE, at, at, spec, Optional.empty(), Optional.empty());
  }
}
