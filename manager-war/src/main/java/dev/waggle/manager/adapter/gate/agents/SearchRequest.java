package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.agents.logs.LogSettings;
import dev.waggle.manager.core.agents.logs.SearchMerge;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.stack.DeletedLogs;
import dev.waggle.protocol.data.DataFrame;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogSelection;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A search in the live and kept logs of a stack or a service. It needs no leader, since the nodes
 * select the tasks: logs matter most when something is wrong.
 *
 * @param ofStack whether the path names a stack; else it names a service
 */
public record SearchRequest(NodeCalls calls, boolean ofStack) implements Handler {
  private static final int MAX_NAMES = 100;

  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    ClusterState state =
        calls
            .state()
            .orElseThrow(() -> new Refusal(503, "this node is not a swarm manager: use a manager"));
    LogSearch search = parse(request, state);
    byte[] frame = DataFrame.of(LogSearch.CALL_TYPE, EngineJson.log().toJsonBytes(search));
    SearchMerge.Request order =
        new SearchMerge.Request(search, ByteBuffer.wrap(frame), Instant.now());
    HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory().newHeaders();
    headers.set(HttpHeaderNames.CONTENT_TYPE, "application/vnd.docker.multiplexed-stream");
    return NextHop.takenOver(client ->
        new LogAnswer(
            client,
            request,
            calls,
            headers,
            (own, out, wakeUp) -> new SearchMerge(order, own, out, wakeUp)));
  }

  private LogSearch parse(ApiRequest request, ClusterState state) {
    String name = request.name();
    require(name.matches(LogOrigin.NAME), "name", "use up to 63 letters, digits, - and _");
    String text = request.value("grep");
    require(
        text.length() <= LogSearch.MAX_TEXT && text.indexOf('\n') < 0,
        "grep",
        "use one line of at most " + LogSearch.MAX_TEXT + " characters");
    LogSearch.Lines lines =
        new LogSearch.Lines(
            nanos(request, "since", 0),
            nanos(request, "until", LogSearch.Lines.NO_END),
            text,
            request.value("ignoreCase").matches("(?i)1|true"),
            number(request, "before", LogSearch.MAX_CONTEXT).orElse(0),
            number(request, "after", LogSearch.MAX_CONTEXT).orElse(0));
    require(lines.sinceNanos() <= lines.untilNanos(), "until", "it is before since");
    long tail =
        request.value("tail").equals("all")
            ? LogSelection.ALL
            : number(request, "tail", 999_999_999).map(Long::valueOf).orElse(LogSelection.ALL);
    List<String> tasks = names(request, "task");
    List<DeletedLogs> deleted = LogSettings.of(state).deleted();
    if (ofStack) {
      return new LogSearch(
          Optional.of(name), names(request, "service"), tasks, lines, tail, deleted);
    }
    // A run's lines are filed under the service that it was made from.
    Optional<Service> run =
        state
            .serviceNamed(name)
            .filter(
                it -> OneOff.is(it.spec().labelsOrEmpty()) && !state.tasksOf(it.id()).isEmpty());
    return new LogSearch(
        Optional.empty(),
        List.of(run.map(it -> it.spec().labelsOrEmpty().get(OneOff.SERVICE)).orElse(name)),
        run.map(it -> state.tasksOf(it.id()).stream().map(Task::key).toList()).orElse(tasks),
        lines,
        tail,
        deleted);
  }

  private static List<String> names(ApiRequest request, String parameter) {
    List<String> names = request.values(parameter);
    require(names.size() <= MAX_NAMES, parameter, "name at most " + MAX_NAMES);
    return names;
  }

  private static long nanos(ApiRequest request, String parameter, long absent) {
    String text = request.value(parameter);
    require(
        text.matches("(\\d{1,12}(\\.\\d{1,9})?)?"),
        parameter,
        "use seconds since 1970, like 1767360217.5");
    return text.isEmpty()
        ? absent
        : new BigDecimal(text).movePointRight(9).min(new BigDecimal(Long.MAX_VALUE)).longValue();
  }

  private static Optional<Integer> number(ApiRequest request, String parameter, int max) {
    String text = request.value(parameter);
    require(
        text.isEmpty() || (text.matches("\\d{1,9}") && Integer.parseInt(text) <= max),
        parameter,
        "use a number from 0 to " + max);
    return text.isEmpty() ? Optional.empty() : Optional.of(Integer.valueOf(text));
  }

  private static void require(boolean isValid, String parameter, String advice) {
    if (!isValid) {
      throw new Refusal(400, "invalid value for " + parameter + ": " + advice);
    }
  }
}
