package dev.waggle.cli.migrate;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.cli.migrate.Step.Kind;
import dev.waggle.cli.migrate.Step.Write;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;

/** The plan of {@code import --start}: which stopped services get their tasks back. */
final class StartPlan {

  private StartPlan() {}

  /**
   * Returns a step for each selected service that is stopped.
   *
   * @param names the services or stacks to start; empty selects all
   */
  static List<Step> of(Inventory waggle, List<String> names) {
    for (String name : names) {
      if (waggle.services().stream().noneMatch(service -> matches(service, name))) {
        throw new Failure("no service or stack " + name + " here: see docker service ls");
      }
    }
    return waggle.services().stream()
        .filter(service -> StoppedServices.isStopped(service.spec()))
        .filter(service -> names.isEmpty() || names.stream().anyMatch(n -> matches(service, n)))
        .map(service ->
            step(service, names.contains(service.name()), waggle)
                .withNotes(
                    NodeIdConstraints.unsatisfiable(StoppedServices.start(service.spec()), waggle)))
        .toList();
  }

  private static boolean matches(Service service, String name) {
    return service.name().equals(name)
        || name.equals(service.spec().labelsOrEmpty().get(Labels.STACK));
  }

  static Step step(Service service, boolean isNamed, Inventory waggle) {
    ServiceSpec started = StoppedServices.start(service.spec());
    String size = StoppedServices.size(started);
    String reason = service.spec().labelsOrEmpty().getOrDefault(StoppedServices.BY_NAME, "");
    if (!isNamed && !reason.isEmpty()) {
      return Step.of(Kind.SERVICE, service.name(), Action.LATER, size)
          .withNotes(List.of("It starts only if you name it: " + reason + "."));
    }
    List<String> risk = Volumes.risk(service.spec(), waggle);
    if (!risk.isEmpty()) {
      return Step.of(Kind.SERVICE, service.name(), Action.WAITS, size).withNotes(risk);
    }
    return Step.of(Kind.SERVICE, service.name(), Action.START, size)
        .withWrites(Write.update(service, started));
  }
}
