package dev.waggle.cli.migrate;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.ErrorResponse;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.cli.migrate.Step.Write;
import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.service.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Applies a plan to this swarm. If a step is refused, it is planned again from the current state: a
 * node's version may have changed, or a concurrent import may have done the step.
 */
final class Importer {
  private static final int ATTEMPTS = 3;

  interface Planner {
    List<Step> steps(Inventory waggle);
  }

  /**
   * The result of applying a plan.
   *
   * @param done the steps that were carried out
   * @param refused the steps that the swarm refused, with its reason as their summary
   */
  record Outcome(List<Step> done, List<Step> refused) {}

  /** The swarm has refused one object. The import goes on with the others. */
  private static final class Refused extends Exception {
    final String reason;

    Refused(String reason) {
      this.reason = reason;
    }
  }

  private final Connection docker;
  private final SwarmReader reader;

  Importer(Path socket) {
    this.docker = new Connection.Local(socket, SwarmReader.TIMEOUT);
    this.reader = new SwarmReader(socket);
  }

  Inventory inventory() {
    return reader.readObjects();
  }

  /**
   * Applies only the steps that were shown to the operator.
   *
   * @throws Failure if the outcome of a write is unknown; no further request is sent
   */
  Outcome apply(List<Step> plan, Planner planner) {
    Outcome outcome = applyWithRetries(plan, planner);
    List<String> toStart =
        outcome.done().stream()
            .filter(step -> step.service().filter(StoppedServices::isStarting).isPresent())
            .map(step -> step.subject().name())
            .toList();
    if (toStart.isEmpty()) {
      return outcome;
    }
    Planner starts = waggle -> StartPlan.of(waggle, toStart);
    List<Step> refused = new ArrayList<>(outcome.refused());
    refused.addAll(applyWithRetries(starts.steps(inventory()), starts).refused());
    return new Outcome(outcome.done(), refused);
  }

  private Outcome applyWithRetries(List<Step> plan, Planner planner) {
    List<Step> done = new ArrayList<>();
    List<Step> refused = attempt(plan, done);
    for (int i = 1; i < ATTEMPTS && !refused.isEmpty(); i++) {
      Set<Step.Subject> pending = new HashSet<>();
      refused.forEach(step -> pending.add(step.subject()));
      List<Step> retries =
          planner.steps(inventory()).stream()
              .filter(step -> pending.contains(step.subject()))
              .toList();
      refused = attempt(retries, done);
      retries.stream().filter(step -> step.action().isSkipped()).forEach(refused::add);
    }
    return new Outcome(done, refused);
  }

  private List<Step> attempt(List<Step> steps, List<Step> done) {
    List<Step> refused = new ArrayList<>();
    Optional<Inventory> ids = Optional.empty();
    for (Step step : steps.stream().filter(Step::hasChanges).toList()) {
      try {
        for (Write write : step.writes()) {
          send(write);
        }
        if (step.service().isPresent()) {
          // Services come last, so their networks, secrets and configs have ids by now.
          ids = ids.isPresent() ? ids : Optional.of(inventory());
          create(step.service().get(), ids.get());
        }
        done.add(step);
      } catch (Refused e) {
        refused.add(
            Step.of(step.subject().kind(), step.subject().name(), Action.REFUSED, e.reason));
      }
    }
    return refused;
  }

  /** Checks the networks first, because the swarm would try an unknown name as an id prefix. */
  private void create(ServiceSpec spec, Inventory waggle) throws Refused {
    for (String network : References.networks(spec)) {
      if (waggle.network(network).isEmpty()) {
        throw new Refused("network " + network + " not found");
      }
    }
    send(Write.post("/services/create", References.byId(spec, waggle)));
  }

  private void send(Write write) throws Refused {
    try {
      if (write.body().isPresent()) {
        docker.call("POST", write.path(), EngineJson.api().toJson(write.body().get()));
      } else {
        docker.call("DELETE", write.path(), "");
      }
    } catch (IOException e) {
      if (e instanceof ErrorResponse error && !error.isUnavailable()) {
        throw new Refused(SwarmReader.message(e));
      }
      throw new Failure(
          "the import was interrupted (%s): run it again when the swarm answers, and it does the rest"
              .formatted(SwarmReader.message(e)));
    }
  }
}
