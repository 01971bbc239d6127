package dev.waggle.manager.adapter.gate.events;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.handler.Responder;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.HistoryTail;
import io.netty.channel.ChannelFuture;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * {@code GET /waggle/v1/events} for one client: it reads a page of the history, waits until the
 * client has taken it, and reads the next. Used on the client's event loop only.
 */
public final class HistoryEvents implements Responder {
  private static final long PAUSE_MILLIS = 250;

  private final EventSources sources;

  private final EventSubscriber out;
  private HistoryTail.ReadRequest query;
  private boolean hasPermit;
  private boolean reading;
  private boolean stopped;

  public static Handler handler(EventSources sources) {
    return request ->
        NextHop.takenOver(
            client -> new HistoryEvents(sources, new EventSubscriber(client, request)));
  }

  private HistoryEvents(EventSources sources, EventSubscriber out) {
    this.sources = sources;
    this.out = out;
    this.query =
        parseQuery(name -> Optional.of(out.request().value(name)).filter(text -> !text.isEmpty()));
  }

  private static HistoryTail.ReadRequest parseQuery(Function<String, Optional<String>> parameter) {
    for (String name : List.of("until", "swarm", "limit")) {
      if (parameter.apply(name).isPresent()) {
        throw invalid(name, "not supported for a stream, use /waggle/v1/history");
      }
    }
    Optional<String> since = parameter.apply("since");
    if (since.isPresent() && !since.get().matches("\\d{1,18}")) {
      throw invalid("since", since.get() + " is not an index of the Raft log");
    }
    return new HistoryTail.ReadRequest(
        parameter
            .apply("cursor")
            .map(text -> HistoryCursor.parse(text).orElseThrow(() -> invalid("cursor", text))),
        since.stream().mapToLong(Long::parseLong).findFirst(),
        new HistoryQuery(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            parameter.apply("type"),
            parameter.apply("id"),
            parameter.apply("name"),
            parameter.apply("service"),
            parameter.apply("node"),
            Optional.empty(),
            HistoryQuery.DEFAULT_LIMIT),
        false);
  }

  private static Refusal invalid(String name, String reason) {
    return new Refusal(400, "invalid value for " + name + ": " + reason);
  }

  @Override
  public void start() {
    hasPermit = sources.permits().enter(out.request().origin());
    if (hasPermit) {
      read();
    } else {
      out.fail(
          503,
          "too many clients follow this manager's history: close some, or use another manager");
    }
  }

  private void read() {
    if (stopped) {
      return;
    }
    if (!out.request().upstreams().isManager()) {
      out.fail(503, "this node is not a swarm manager: use a manager");
      return;
    }
    reading = true;
    sources.history().read(query, result -> out.execute(() -> onPage(result)));
  }

  private void onPage(HistoryTail.ReadResult result) {
    reading = false;
    if (stopped) {
      releasePermit();
    } else if (result instanceof HistoryTail.Rows rows) {
      write(rows);
    } else if (result instanceof HistoryTail.Gone gone) {
      out.fail(410, gone.why());
    } else if (result instanceof HistoryTail.Unreadable unreadable) {
      out.fail(503, "the history of this node cannot be read: " + unreadable.why());
    }
  }

  private void write(HistoryTail.Rows page) {
    if (!out.client().hasAnswerStarted()) {
      out.begin("application/x-ndjson");
    }
    ChannelFuture written = out.client().channel().newSucceededFuture();
    for (HistoryRow row : page.rows()) {
      String fields = EngineJson.api().toJson(row).substring(1);
      written = out.writeLine("{\"Cursor\":\"" + row.key().cursor().text() + "\"," + fields);
    }
    out.client().flush();
    query =
        new HistoryTail.ReadRequest(
            Optional.of(page.next()), OptionalLong.empty(), query.filter(), page.caughtUp());
    long pause = page.rows().size() < query.filter().limit() ? PAUSE_MILLIS : 0;
    written.addListener(
        _ -> out.client().loop().schedule(this::read, pause, TimeUnit.MILLISECONDS));
  }

  @Override
  public void stop() {
    stopped = true;
    releasePermit();
  }

  /** Releases the permit, but not during a read: reconnecting clients would pile up reads. */
  private void releasePermit() {
    if (hasPermit && !reading) {
      hasPermit = false;
      sources.permits().leave(out.request().origin());
    }
  }
}
