package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.DockerObjectAccessor;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.service.TaskSpec;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits a log that would otherwise grow until the disk is full. Only {@code json-file} does that.
 * An engine shows its default options nowhere but in a container, so the first one is inspected.
 */
final class LogLimits {
  private static final String JSON_FILE = "json-file";
  private static final String MAX_SIZE = "max-size";
  private static final String MAX_FILE = "max-file";
  private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?) ?([kmgtp]?)i?b?");

  /** Whether the engine leaves a log unlimited, by the driver that a spec names, if any. */
  private final Map<String, Boolean> unlimited = new ConcurrentHashMap<>();

  /** For an engine that may have restarted with other defaults. */
  void forget() {
    unlimited.clear();
  }

  /** Adds the limit if it is needed. Returns false if only the new container can show that. */
  boolean settle(CreateContainerCmd request, TaskSpec spec) {
    if (!leavesItOpen(spec)) {
      return true;
    }
    Boolean lacksLimit = unlimited.get(driver(spec)); // read once: other creates run meanwhile
    if (lacksLimit != null && lacksLimit) {
      Map<String, String> options = new TreeMap<>(Map.of(MAX_SIZE, "20m", MAX_FILE, "5"));
      options.putAll(options(spec));
      DockerObjectAccessor.overrideRawValue(
          Objects.requireNonNull(request.getHostConfig()),
          "LogConfig",
          Map.of("Type", JSON_FILE, "Config", options));
    }
    return lacksLimit != null;
  }

  /** Learns from a container that got no limit here. Returns whether it must be made again. */
  boolean learn(TaskSpec spec, JsonNode container) {
    boolean lacksLimit = isUnlimited(container);
    unlimited.put(driver(spec), lacksLimit);
    return lacksLimit;
  }

  /**
   * The same for a container that an unanswered call has made, with or without a limit from here.
   */
  boolean isMissing(TaskSpec spec, JsonNode container) {
    return leavesItOpen(spec) && isUnlimited(container) && learn(spec, container);
  }

  private static boolean isUnlimited(JsonNode container) {
    JsonNode log = container.path("HostConfig").path("LogConfig");
    return log.path("Type").asText("").equals(JSON_FILE) && !log.path("Config").has(MAX_SIZE);
  }

  /** Empty if the engine drops none of the container's lines, or Waggle cannot tell. */
  static Optional<TaskOutput.Rotation> rotation(JsonNode container) {
    JsonNode log = container.path("HostConfig").path("LogConfig");
    String driver = log.path("Type").asText("");
    boolean isLocal = driver.equals("local");
    String limit = log.path("Config").path(MAX_SIZE).asText(isLocal ? "20m" : "");
    Matcher size = SIZE.matcher(limit.toLowerCase(Locale.ROOT));
    String started = container.path("State").path("StartedAt").asText("");
    if (!(isLocal || driver.equals(JSON_FILE)) || !size.matches() || started.isEmpty()) {
      return Optional.empty();
    }
    int power = size.group(2).isEmpty() ? 0 : "kmgtp".indexOf(size.group(2)) + 1;
    double bytes = Double.parseDouble(size.group(1)) * Math.pow(1000, power);
    int files = log.path("Config").path(MAX_FILE).asInt(isLocal ? 5 : 1);
    return Optional.of(
        new TaskOutput.Rotation(Instant.parse(started), (long) (bytes * (files - 1))));
  }

  private static boolean leavesItOpen(TaskSpec spec) {
    return (driver(spec).isEmpty() || driver(spec).equals(JSON_FILE))
        && !options(spec).containsKey(MAX_SIZE);
  }

  private static String driver(TaskSpec spec) {
    return spec.logDriver().flatMap(Driver::name).orElse("");
  }

  private static Map<String, String> options(TaskSpec spec) {
    return spec.logDriver().flatMap(Driver::options).orElse(Map.of());
  }
}
