package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.core.task.CheckSchedule;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.task.CheckOutput;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads from an inspect response how healthy a container is, and why it has exited. */
final class ContainerStates {
  /** The exit code that an engine records when a start fails. */
  private static final int NEVER_RAN = 128;

  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

  private static final int MAX_OUTPUT = 300;
  private static final long MEBIBYTE = 1 << 20;

  /** Matches whitespace, control characters and ANSI colours, to fold an error into one line. */
  private static final Pattern BLANK = Pattern.compile("(?:\\e\\[[0-9;]*m|[\\s\\p{C}\\p{Z}])++");

  private ContainerStates() {}

  /**
   * An engine calls a container unhealthy whenever it stops checking it: at its exit, and from a
   * pause until the next good check. So unhealthy counts only after enough failed checks.
   */
  static Health health(JsonNode container) {
    JsonNode health = container.at("/State/Health");
    int retries = container.at("/Config/Healthcheck/Retries").asInt();
    boolean failing =
        health.path("FailingStreak").asInt()
            >= (retries > 0 ? retries : CheckSchedule.DEFAULT.retries());
    return switch (health.path("Status").asText("")) {
      case "starting" -> Health.STARTING;
      case "healthy" -> Health.HEALTHY;
      case "unhealthy" -> failing ? Health.UNHEALTHY : Health.STARTING;
      default -> Health.NONE;
    };
  }

  /** The last failed health check. Not its command, which may hold a password. */
  static Optional<String> failedCheck(JsonNode container) {
    Optional<JsonNode> last = Optional.empty();
    for (JsonNode check : container.at("/State/Health/Log")) {
      last = check.path("ExitCode").asInt() == 0 ? last : Optional.of(check);
    }
    return last.map(check -> {
      int code = check.path("ExitCode").asInt();
      return CheckOutput.append(
          code < 0 ? "the health check did not finish" : "the health check exited with " + code,
          tail(check.path("Output").asText("")));
    });
  }

  /** Keeps the end of a long output, because programs print the reason last. */
  private static String tail(String output) {
    String line = BLANK.matcher(output).replaceAll(" ").strip();
    return line.codePointCount(0, line.length()) <= MAX_OUTPUT
        ? line
        : "…" + line.substring(line.offsetByCodePoints(line.length(), -MAX_OUTPUT));
  }

  /** The engine's own error, or the lack of memory that made the kernel kill a process. */
  static Optional<String> error(JsonNode container) {
    String error = container.at("/State/Error").asText("");
    if (!error.isEmpty() || !container.at("/State/OOMKilled").asBoolean()) {
      return Optional.of(error).filter(text -> !text.isEmpty());
    }
    long limit = container.at("/HostConfig/Memory").asLong();
    return Optional.of(
        limit > 0
            ? "out of memory: the memory limit is " + limit / MEBIBYTE + " MiB"
            : "out of memory: the task has no memory limit, and the node's memory ran out");
  }

  /** Parses a timestamp. Returns empty if it is invalid or Go's zero time, which means never. */
  static Optional<Instant> time(JsonNode field) {
    try {
      return Optional.of(OffsetDateTime.parse(field.asText("")).toInstant())
          .filter(time -> time.isAfter(Instant.EPOCH));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  /** Translates a container's inspect response. */
  static ContainerView view(JsonNode container) {
    JsonNode state = container.path("State");
    String status = state.path("Status").asText("");
    boolean neverRan = time(state.path("StartedAt")).isEmpty();
    if (neverRan && status.equals("dead")) {
      return ContainerView.exited(EngineAnswers.id(container), NEVER_RAN)
          .withError(Optional.of("the container was removed before its start"));
    }
    Phase phase =
        neverRan && status.equals("removing") ? Phase.CREATED : EngineAnswers.phase(status);
    return new ContainerView(
        EngineAnswers.id(container),
        phase,
        state.path("Pid").asLong(),
        state.path("ExitCode").asLong(),
        HealthChecks.health(container),
        status.equals("paused"),
        failedCheck(container),
        error(container),
        false,
        Optional.empty(),
        ports(container.path("NetworkSettings").path("Ports")),
        TaskWarnings.of(container),
        EngineDisks.unnamedVolumes(container),
        Optional.empty());
  }

  /**
   * Returns the bound ports, sorted because the engine's order varies. As in Docker, a port bound
   * for both IPv4 and IPv6 appears twice. Exposed port ranges have no binding and are skipped.
   */
  private static List<PortConfig> ports(JsonNode ports) {
    List<PortConfig> bound = new ArrayList<>();
    for (Map.Entry<String, JsonNode> exposed : ports.properties()) {
      String[] parts = exposed.getKey().split("/", 2);
      Optional<Long> target = number(parts[0]);
      if (target.isPresent()) {
        String protocol = parts.length == 2 ? parts[1] : "tcp";
        exposed.getValue().forEach(host -> bound.add(port(target.get(), protocol, host)));
      }
    }
    bound.sort(
        Comparator.comparing(PortConfig::targetPortOrZero)
            .thenComparing(port -> port.protocol().orElse(""))
            .thenComparing(PortConfig::publishedPortOrZero));
    return bound;
  }

  private static PortConfig port(long target, String protocol, JsonNode host) {
    return new PortConfig(
        Optional.empty(),
        Optional.of(protocol),
        Optional.of(target),
        number(host.path("HostPort").asText("")),
        Optional.of(PublishMode.HOST.apiName()),
        Extra.NONE);
  }

  private static Optional<Long> number(String digits) {
    return PORT.matcher(digits).matches() ? Optional.of(Long.valueOf(digits)) : Optional.empty();
  }
}
