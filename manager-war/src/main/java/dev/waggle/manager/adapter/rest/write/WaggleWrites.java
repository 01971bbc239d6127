package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.payload.ConfigCommands;
import dev.waggle.manager.core.commands.payload.Replaced;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.commands.service.ServiceRollback;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Payload;

/** The writes that Docker does not have, as commands. Each names only what it changes. */
public final class WaggleWrites {
  private static final String VERSION = "Version";

  private WaggleWrites() {}

  /** Parses an operator's service update. Only an administrator may roll back to any spec. */
  public static Command<ServiceId> updateService(String id, byte[] body, boolean administrator) {
    Fields fields = Fields.of(body, "Replicas", "Image", "Force", "Rollback", VERSION);
    ServiceAdjustment change =
        new ServiceAdjustment(
            fields.number("Replicas"),
            fields.text("Image"),
            fields.flag("Force"),
            fields.number(VERSION),
            administrator);
    if (!fields.flag("Rollback")) {
      return change.command(id);
    }
    if (change.replicas().isPresent() || change.image().isPresent() || change.force()) {
      throw Fields.invalid("Rollback", "send it without Replicas, Image and Force");
    }
    return new ServiceRollback(change.version(), administrator).command(id);
  }

  public static Command<NodeId> updateNode(String id, byte[] body) {
    Fields fields = Fields.of(body, "Availability", VERSION);
    Availability wanted =
        fields
            .text("Availability")
            .flatMap(Availability::fromApi)
            .orElseThrow(() -> Fields.invalid("Availability", "must be active, pause or drain"));
    return NodeCommands.setAvailability(id, wanted, fields.number(VERSION));
  }

  public static Command<Replaced> replaceSecret(String id, byte[] body) {
    Fields fields = Fields.of(body, "Data", VERSION);
    return SecretCommands.replace(id, data(fields), fields.number(VERSION));
  }

  public static Command<Replaced> replaceConfig(String id, byte[] body) {
    Fields fields = Fields.of(body, "Data", VERSION);
    return ConfigCommands.replace(id, data(fields), fields.number(VERSION));
  }

  private static Payload data(Fields fields) {
    return fields
        .bytes("Data")
        .filter(bytes -> bytes.size() > 0)
        .orElseThrow(() -> Fields.invalid("Data", "must not be empty"));
  }
}
