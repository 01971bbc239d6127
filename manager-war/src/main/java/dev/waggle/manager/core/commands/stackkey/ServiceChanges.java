package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The part of {@link KeyRule} for services and runs. */
record ServiceChanges(Ownership own, Set<String> pullable, KeyRefusals refusals) {
  /** Returns whether a service was created or changed. */
  boolean check() {
    ClusterState before = own.before().state();
    before.services().stream()
        .filter(old -> !own.state().services().contains(old.id()))
        .forEach(this::checkRemoval);
    List<Service> written =
        own.state().services().stream()
            .filter(now ->
                before.services().get(now.id()).stream()
                    .noneMatch(old -> old.spec().equals(now.spec())))
            .toList();
    for (Service service : written) {
      Optional<Service> old = before.services().get(service.id());
      if (isOfStack(service) && old.stream().allMatch(this::isOfStack)) {
        checkService(service, old.map(Service::spec));
        old.ifPresent(deployed -> checkFallback(deployed, service));
      } else if (old.isEmpty() && own.key().hasMade(own.state(), service.spec().labelsOrEmpty())) {
        checkRun(service);
      } else {
        refusals.ofService(service.name(), "", "it is not of the key's stack");
      }
    }
    return !written.isEmpty();
  }

  private boolean isOfStack(Service service) {
    return own.before().owns(service.spec().labelsOrEmpty());
  }

  /** Only a service that the key could create again: it must be able to roll back. */
  private void checkRemoval(Service old) {
    if (own.key().hasMade(own.before().state(), old.spec().labelsOrEmpty())) {
      return;
    }
    List<String> fixed = new FixedFields(own).differing(old.spec(), FixedFields.NOTHING);
    if (!isOfStack(old)) {
      refusals.ofService(old.name(), "", "it is not of the key's stack");
    } else if (!fixed.isEmpty()) {
      refusals.ofService(old.name(), "", "a key cannot remove a service with " + fixed.getFirst());
    }
  }

  private void checkService(Service service, Optional<ServiceSpec> old) {
    String name = service.name();
    if (old.isEmpty() && (!own.isFreeName(name) || own.inheritsVolumes(name))) {
      refusals.ofService(name, "", "its name, or volumes left under it, may be another stack's");
    }
    ServiceSpec deployed = old.orElse(FixedFields.NOTHING);
    refuse(name, service.spec(), new FixedFields(own).differing(deployed, service.spec()));
  }

  /**
   * The leader rolls a failed update back outside the rule. So a key may neither start an update
   * nor decide how one fails while that would restore other fixed fields.
   */
  private void checkFallback(Service old, Service service) {
    if (TaskStaleness.isSameRelease(old, service)
        && old.spec().updateOrDefault().equals(service.spec().updateOrDefault())) {
      return;
    }
    FixedFields fixed = new FixedFields(own);
    service
        .rollbackSpecs()
        .filter(fallback -> !fallback.equals(old.spec()))
        .flatMap(fallback -> fixed.allDiffering(fallback, old.spec()).stream())
        .findFirst()
        .ifPresent(field -> refusals.ofFallback(service.name(), field));
  }

  private void checkRun(Service run) {
    Map<String, String> labels = run.spec().labelsOrEmpty();
    String origin = labels.getOrDefault(OneOff.SERVICE, "");
    Optional<ServiceSpec> deployed = own.before().service(origin).map(Service::spec);
    // Its name is a DNS name on its networks.
    if (!run.name().matches(Pattern.quote("%.50s-run-".formatted(origin)) + "[0-9a-f]{8}")
        || (deployed.isEmpty() && (!own.isFreeName(origin) || OneOff.stack(labels).isEmpty()))) {
      refusals.ofService(origin, "", "the name of its run may be another stack's");
    }
    refuse(
        origin,
        run.spec(),
        new FixedFields(own).differingInRun(deployed.orElse(FixedFields.NOTHING), run.spec()));
  }

  private void refuse(String service, ServiceSpec spec, List<String> fields) {
    for (String field : fields) {
      boolean awaitsNode =
          Ownership.mounts(spec).stream()
              .anyMatch(m -> field.equals("Mounts." + m.target().orElse("")) && own.lacksAnswer(m));
      refusals.ofService(
          service,
          field,
          awaitsNode
              ? "a key can add a volume only while all nodes answer, and one does not"
              : "a key cannot change " + field);
    }
    String image = spec.imageOrEmpty();
    if (!pullable.contains(service)
        && !OwnImages.has(own.before().state(), own.key().stack(), image)) {
      refusals.ofService(
          service,
          "Image",
          StoredImageName.isReserved(image)
              ? "the stored image is not of this stack"
              : "the image is new to the stack, and its registry has not given it to the key (for a private one, give --with-registry-auth)");
    }
  }
}
