package dev.waggle.cli.migrate;

import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.ImageReference;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Notes for the operator on how an imported service differs from the one in Docker. */
final class ServiceNotes {
  private static final Set<UpdateState> SETTLED =
      Set.of(UpdateState.COMPLETED, UpdateState.ROLLBACK_COMPLETED);

  private ServiceNotes() {}

  static List<String> of(Service old) {
    List<String> notes = new ArrayList<>();
    if (EngineJson.api().toJson(old.spec()).contains(".Node.ID")) {
      notes.add("Its template .Node.ID gets other values: each node has a new id.");
    }
    if (old.updateStatus().filter(status -> !SETTLED.contains(status.state())).isPresent()) {
      notes.add("Its update in Docker has not completed. All tasks here get the newest spec.");
    }
    Set<String> unknown = new TreeSet<>();
    collectUnknown(old.spec(), unknown);
    if (!unknown.isEmpty()) {
      notes.add("These fields are stored, but have no effect: " + String.join(", ", unknown) + ".");
    }
    return notes;
  }

  /** Returns one note on registry logins for all new services, to keep the output short. */
  static List<String> credentialsNote(List<Step> steps) {
    String names =
        steps.stream()
            .filter(step -> step.service().filter(ServiceNotes::mayBePrivate).isPresent())
            .map(step -> Text.quoted(step.subject().name()))
            .collect(Collectors.joining(" "));
    return names.isEmpty()
        ? List.of()
        : List.of(
            "No API returns registry credentials. If images need them, log in and run after --apply:",
            "  for s in "
                + names
                + "; do docker service update --detach --with-registry-auth \"$s\"; done");
  }

  private static boolean mayBePrivate(ServiceSpec spec) {
    return ImageReference.repository(References.container(spec).imageOrEmpty())
        .filter(repository -> !repository.startsWith("docker.io/library/"))
        .isPresent();
  }

  /** Collects the fields, at any depth, that a newer Docker has and this version ignores. */
  private static void collectUnknown(Object value, Set<String> names) {
    if (value instanceof Extra extra) {
      names.addAll(extra.fields().keySet());
    } else if (value instanceof Optional<?> optional) {
      optional.ifPresent(present -> collectUnknown(present, names));
    } else if (value instanceof List<?> list) {
      list.forEach(element -> collectUnknown(element, names));
    } else if (value instanceof Record) {
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        try {
          collectUnknown(component.getAccessor().invoke(value), names);
        } catch (ReflectiveOperationException e) {
          throw new LinkageError("cannot read " + component, e);
        }
      }
    }
  }

  /** Docker's routing mesh has no IPv6, so the operator's firewall rules may have none either. */
  static Optional<String> ipv6Note(List<Step> steps) {
    return steps.stream()
            .flatMap(step -> step.service().flatMap(ServiceSpec::endpointSpec).stream())
            .anyMatch(EndpointSpec::needsIngress)
        ? Optional.of(
            "A new swarm's ports answer on IPv6, too. If your firewall knows only IPv4, run: waggle settings ipv6=off")
        : Optional.empty();
  }
}
