package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of a stack's objects. Networks and external secrets and configs are referenced by
 * name, so a rollback uses their current versions. The stack's own are referenced by id.
 */
public record StackContent(
    List<ServiceSpec> services, List<NetworkSpec> networks, List<Owned> payloads) {
  /** A secret or config. Its bytes stay in the object with that id. */
  public record Owned(boolean secret, String name, String id, Map<String, String> labels) {
    public Owned {
      labels = Copies.of(labels);
    }
  }

  public StackContent {
    services = List.copyOf(services);
    networks = List.copyOf(networks);
    payloads = List.copyOf(payloads);
  }
}
