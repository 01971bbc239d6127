package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Map;

/**
 * All objects of a stack at one moment. Networks and external secrets and configs are known by
 * name, so a rollback takes them as they are then. The stack's own are known by id.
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
