package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.HealthCheck;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.core.task.CheckSchedule;
import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.EarlyChecks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Gives a container early health checks, and reads their results. A label of the container keeps
 * the leader's choice, so it outlasts a restart of the node and a later assignment.
 */
final class HealthChecks {
  private static final String LABEL = "dev.waggle.early-checks";

  private HealthChecks() {}

  /** Adds early checks, if task and engine allow them, to a request that is filled in already. */
  static void addEarly(
      AssignedTask task, String image, CreateContainerCmd request, EngineQueries engine) {
    EarlyChecks mode = task.earlyChecks().orElse(null);
    if (mode == null) {
      return;
    }
    List<Healthcheck> checks =
        Stream.concat(
                engine.image(image).flatMap(HealthChecks::configOf).stream(),
                task.spec().containerOrEmpty().healthcheck().stream())
            .toList();
    CheckSchedule regular = CheckSchedule.DEFAULT;
    String kind = "NONE";
    for (Healthcheck check : checks) {
      regular = regular.overriddenBy(check);
      kind = check.test().flatMap(test -> test.stream().findFirst()).orElse(kind);
    }
    if (kind.startsWith("CMD") && engine.supportsApi("1.44")) {
      Duration engineDefault =
          engine.supportsApi("1.46") ? CheckSchedule.ENGINE_START_INTERVAL : regular.interval();
      regular.early(mode, engineDefault).ifPresent(early -> fill(request, early, mode));
    }
  }

  private static void fill(CreateContainerCmd request, CheckSchedule early, EarlyChecks mode) {
    request.withHealthcheck(
        Objects.requireNonNullElseGet(request.getHealthcheck(), HealthCheck::new)
            .withStartPeriod(TimeUnit.NANOSECONDS.convert(early.startPeriod()))
            .withStartInterval(early.startInterval().toNanos()));
    Map<String, String> labels = new TreeMap<>(Objects.requireNonNull(request.getLabels()));
    labels.put(LABEL, mode.name());
    request.withLabels(labels);
  }

  /** Returns the health in an inspect response, corrected if the container has early checks. */
  static Health health(JsonNode container) {
    Health verdict = ContainerStates.health(container);
    String label = container.at("/Config/Labels").path(LABEL).asText("");
    return Stream.of(EarlyChecks.values())
        .filter(mode -> mode.name().equals(label))
        .findFirst()
        .flatMap(mode ->
            configOf(container)
                .map(CheckSchedule.DEFAULT::overriddenBy)
                .map(early -> early.judge(verdict, mode, log(container))))
        .orElse(verdict);
  }

  private static List<CheckSchedule.Result> log(JsonNode container) {
    Instant started = ContainerStates.time(container.at("/State/StartedAt")).orElse(Instant.EPOCH);
    return container
        .at("/State/Health/Log")
        .valueStream()
        .map(check ->
            new CheckSchedule.Result(
                Duration.between(
                    started, ContainerStates.time(check.path("Start")).orElse(started)),
                check.path("ExitCode").asInt() == 0))
        .toList();
  }

  private static Optional<Healthcheck> configOf(JsonNode imageOrContainer) {
    return Optional.of(imageOrContainer.at("/Config/Healthcheck"))
        .filter(JsonNode::isObject)
        .map(check -> EngineJson.api().fromJson(check.toString(), Healthcheck.class));
  }
}
