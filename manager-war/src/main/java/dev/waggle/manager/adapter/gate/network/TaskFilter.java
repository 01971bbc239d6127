package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.json.FilterJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.model.task.TaskName;
import io.netty.handler.codec.http.HttpMethod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code docker ps --filter is-task=}. To the engine no container is a task, and it has no filter
 * for a missing label. So the gate filters the engine's list.
 */
public record TaskFilter() implements BlockingHandler {
  private static final String IS_TASK = "is-task";
  private static final Set<String> YES = Set.of("true", "1");
  private static final Set<String> NO = Set.of("false", "0");

  @Override
  public boolean applies(ApiRequest request) {
    return request.target().contains(IS_TASK);
  }

  @Override
  public NextHop decide(ApiRequest request) {
    Map<String, List<String>> filters =
        new LinkedHashMap<>(FilterJson.parse(request.value("filters")).orElse(Map.of()));
    List<String> values = filters.getOrDefault(IS_TASK, List.of());
    boolean wantsTasks = values.stream().anyMatch(YES::contains);
    if (wantsTasks == values.stream().anyMatch(NO::contains)) {
      return new NextHop.Unchanged(); // let the engine report the invalid filter
    }
    filters.remove(IS_TASK);
    ApiRequest base = with(request, "filters", EngineJson.api().toJson(filters));
    String limit = request.value("limit");
    boolean limited = limit.matches("[1-9]\\d{0,8}");
    // Apply the limit after filtering. In Docker a limit implies all=1.
    String target = (limited ? with(with(base, "limit", "0"), "all", "1") : base).target();
    DockerAnswer all = request.upstreams().engine(HttpMethod.GET, target).requireOk();
    return NextHop.json(
        JsonTree.parseList(all).stream()
            .filter(container -> isTask(container) == wantsTasks)
            .limit(limited ? Long.parseLong(limit) : Long.MAX_VALUE)
            .toList());
  }

  private static ApiRequest with(ApiRequest request, String parameter, String value) {
    return request.with(request.targetWith(parameter, value), request.body());
  }

  private static boolean isTask(@Nullable Object container) {
    return TaskName.matches(
        JsonTree.list(JsonTree.at(container, "Names")),
        JsonTree.text(container, "Labels", TaskName.LABEL));
  }
}
