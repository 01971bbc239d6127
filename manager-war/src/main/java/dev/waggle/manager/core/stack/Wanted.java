package dev.waggle.manager.core.stack;

import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a deploy or a rollback makes of a stack.
 *
 * @param services with pinned images; networks by name, secrets and configs by name or id
 * @param prune whether the stack's other services are removed
 * @param places where the file defines each service
 * @param target the revision that a rollback returns to
 */
public record Wanted(
    List<ServiceSpec> services,
    List<NetworkSpec> networks,
    List<PayloadSpec> payloads,
    boolean prune,
    Dialect dialect,
    Optional<KeptSource> source,
    Map<String, Note> places,
    List<Note> notes,
    Optional<StackRevision> target) {
  @Override
  public String toString() {
    return "Wanted" + services.stream().map(ServiceSpec::nameOrEmpty).toList();
  }
}
