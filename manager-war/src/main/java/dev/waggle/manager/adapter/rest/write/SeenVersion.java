package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.OptimisticLock;
import dev.waggle.model.id.Ids;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The version of an object at the time of a plan (dry run). Apply fails if it has changed. */
record SeenVersion(String type, String id, long version) {
  private static final Map<String, ObjectKind> KINDS =
      Map.of(
          "service", ObjectKind.SERVICE,
          "node", ObjectKind.NODE,
          "secret", ObjectKind.SECRET,
          "config", ObjectKind.CONFIG,
          "network", ObjectKind.NETWORK,
          "swarm", ObjectKind.CLUSTER);

  static SeenVersion of(Fields.Members members) {
    Fields fields = Fields.of(members, "Type", "ID", "Name", "Version");
    Optional<String> type = fields.text("Type").filter(KINDS::containsKey);
    Optional<String> id = fields.text("ID").filter(Ids::isWellFormed);
    Optional<Long> version = fields.number("Version");
    if (type.isEmpty() || id.isEmpty() || version.isEmpty()) {
      throw Fields.invalid("Versions", "each needs Type, ID and Version, as a plan has them");
    }
    return new SeenVersion(type.get(), id.get(), version.get());
  }

  /** Returns a conflict if the object has changed or was removed since the plan. */
  Optional<Rejection> refusal(Draft draft) {
    Optional<StoredObject> found =
        draft.state().find(new ObjectRef(Objects.requireNonNull(KINDS.get(type)), id));
    return found.isEmpty()
        ? Optional.of(Rejection.conflict(type + " " + id + " has been removed: make a new plan"))
        : OptimisticLock.since(
            draft, found.get(), type + " " + name(found.get()), Optional.of(version));
  }

  private static String name(StoredObject object) {
    if (object instanceof Service service) {
      return service.name();
    } else if (object instanceof Node node) {
      return node.hostname();
    } else if (object instanceof Network network) {
      return network.name();
    }
    return object instanceof PayloadObject<?> payload ? payload.name() : object.key();
  }
}
