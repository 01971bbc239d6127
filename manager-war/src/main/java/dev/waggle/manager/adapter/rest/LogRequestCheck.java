package dev.waggle.manager.adapter.rest;

import static dev.waggle.manager.core.state.decision.RejectedException.system;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.agents.logs.LogQuery;
import dev.waggle.manager.core.reading.lists.TaskAnswers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.protocol.Headers;
import dev.waggle.protocol.logs.LogSelection;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates a logs request. Responds with a {@link LogQuery}: the logs for the gate to stream. */
final class LogRequestCheck {
  private static final int MULTIPLEXED_SINCE = 42;
  private static final long NANOS = 1_000_000_000;

  private final Map<String, List<String>> query;
  private final ApiVersion version;

  /**
   * @throws RejectedException 400 if it asks for neither stream
   */
  LogRequestCheck(Map<String, List<String>> query, ApiVersion version) {
    this.query = query;
    this.version = version;
    if (!flag("stdout") && !flag("stderr")) {
      throw RejectedException.badParameter("must specify at least one of 'stdout' or 'stderr'");
    }
  }

  LogQuery ofService(ClusterState state, String reference) {
    Service service = References.service(state, reference).orThrow();
    return order(state, service.id(), Optional.empty(), service.spec().taskTemplate());
  }

  LogQuery ofTask(ClusterState state, String reference) {
    Task task = TaskAnswers.forApi(state, References.task(state, reference).orThrow());
    return order(
        state,
        task.serviceId().orElseThrow(LogRequestCheck::noContainer),
        Optional.of(task.id()),
        task.spec());
  }

  Response answer(LogQuery logQuery) {
    String json =
        new String(
            EngineJson.log().toJsonBytes(logQuery, LogQuery.class), StandardCharsets.US_ASCII);
    return Response.ok(new byte[0], type(logQuery)).header(Headers.LOGS, json.strip()).build();
  }

  String type(LogQuery logQuery) {
    return logQuery.terminal() || version.minor() < MULTIPLEXED_SINCE
        ? "application/vnd.docker.raw-stream"
        : "application/vnd.docker.multiplexed-stream";
  }

  private LogQuery order(
      ClusterState state, ServiceId service, Optional<TaskId> task, Optional<TaskSpec> spec) {
    boolean terminal =
        spec.flatMap(TaskSpec::containerSpec)
            .orElseThrow(LogRequestCheck::noContainer)
            .tty()
            .orElse(false);
    long tail = tail();
    LogSelection selection =
        new LogSelection(flag("stdout"), flag("stderr"), flag("follow"), sinceNanos(), tail);
    return new LogQuery(
        service,
        task,
        selection,
        flag("timestamps"),
        flag("details"),
        terminal,
        state.appliedIndex());
  }

  private long tail() {
    String tail = value("tail");
    if (tail.isEmpty() || tail.equals("all")) {
      return LogSelection.ALL;
    }
    try {
      long lines = Long.parseLong(tail);
      if (lines < 0) {
        throw system("negative tail values not supported");
      }
      return lines;
    } catch (NumberFormatException _) {
      throw system("tail value must be a positive integer or \"all\"");
    }
  }

  private long sinceNanos() {
    if (value("since").isEmpty()) {
      return 0;
    }
    String[] parts = value("since").split("\\.", 2);
    long seconds = Math.clamp(number(parts[0]), 0, Long.MAX_VALUE / NANOS - 1);
    boolean fraction = parts.length == 2 && number(parts[1]) > 0;
    return seconds * NANOS + (fraction ? number((parts[1] + "00000000").substring(0, 9)) : 0);
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException _) {
      throw RejectedException.badParameter(
          "could not parse since timestamp: strconv.ParseInt: parsing \""
              + text
              + "\": "
              + (text.matches("[+-]?[0-9]+") ? "value out of range" : "invalid syntax"));
    }
  }

  private boolean flag(String name) {
    return QueryFlag.lenient(value(name));
  }

  private String value(String name) {
    return query.getOrDefault(name, List.of()).stream().findFirst().orElse("");
  }

  private static RejectedException noContainer() {
    return system("logs only supported on container tasks");
  }
}
