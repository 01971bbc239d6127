package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.console.RecentSearches;
import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryPage;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.HistoryReader;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.timeline.Stories;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.SecurityContext;
import jakarta.ws.rs.core.UriInfo;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.StreamSupport;

/**
 * {@code GET /waggle/v1/history}: the rows that this manager has recorded, newest first.
 * Parameters: {@code since} and {@code until} (RFC 3339, or seconds since 1970 as {@code docker
 * events} sends them), {@code type}, {@code id}, {@code name}, {@code service} and {@code node}
 * (ids), {@code swarm} (default: the one this node was in last), {@code limit} (100, at most 1000),
 * {@code cursor} (the {@code Next} of the answer before), and those of {@link Stories}: {@code by},
 * {@code text} and {@code fold}.
 */
@RestResource
@Path(Paths.HISTORY)
public class HistoryResource {
  private static final BigDecimal MAX_SECONDS = BigDecimal.valueOf(253_402_300_800L);

  private static final int LONGEST_TEXT = 256;

  private final HistoryReader history;
  private final Supplier<ClusterState> state;
  private final RecentSearches recent = new RecentSearches(System::nanoTime);

  @Inject
  public HistoryResource(HistoryReader history, Proposals proposals) {
    this(history, () -> localState(proposals));
  }

  HistoryResource(HistoryReader history, Supplier<ClusterState> state) {
    this.history = history;
    this.state = state;
  }

  @GET
  public Object page(@Context UriInfo uri, @Context SecurityContext caller) {
    Function<String, Optional<String>> parameter =
        name ->
            Optional.ofNullable(uri.getQueryParameters().getFirst(name))
                .filter(value -> !value.isEmpty());
    return answer(parameter, caller.isUserInRole(ConsoleRole.ADMINISTRATOR.apiName()));
  }

  /**
   * @param readsSpecs whether the caller may see raw errors, which can quote a spec
   */
  Object answer(Function<String, Optional<String>> parameter, boolean readsSpecs) {
    UnaryOperator<HistoryRow> redact = readsSpecs ? row -> row : HistoryRow::redacted;
    HistoryQuery query = query(parameter);
    Optional<String> by = parameter.apply("by").map(value -> checkLength("by", value));
    Optional<String> text = parameter.apply("text").map(value -> checkLength("text", value));
    boolean fold = QueryFlag.strictShort("fold", parameter.apply("fold").orElse(""));
    if (!fold && by.isEmpty() && text.isEmpty()) {
      HistoryPage page = history.page(query).orThrow();
      return new HistoryPage(page.rows().stream().map(redact).toList(), page.next());
    }
    ClusterState now = state.get();
    Stories stories = new Stories(now, by, text, query.type(), query.limit());
    return recent.answer(
        List.of(
            now.cluster().map(Cluster::key), now.appliedIndex(), query, by, text, fold, readsSpecs),
        () ->
            fold
                ? history
                    .backwards(query.ofAnyType(), rows -> stories.folded(mapRows(rows, redact)))
                    .orThrow()
                : history.backwards(query, rows -> stories.rows(mapRows(rows, redact))).orThrow());
  }

  /** Redacts rows before the search, whose matches would otherwise reveal the hidden text. */
  private static Iterator<HistoryRow> mapRows(
      Iterator<HistoryRow> rows, UnaryOperator<HistoryRow> redact) {
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(rows, Spliterator.ORDERED), false)
        .map(redact)
        .iterator();
  }

  /** Returns an empty state on a node that has left its swarm, but still has the history. */
  private static ClusterState localState(Proposals proposals) {
    try {
      return proposals.stale();
    } catch (RejectedException _) {
      return ClusterState.empty();
    }
  }

  private static String checkLength(String name, String text) {
    if (text.length() > LONGEST_TEXT) {
      throw invalid(name, "use at most " + LONGEST_TEXT + " characters");
    }
    return text;
  }

  static HistoryQuery query(Function<String, Optional<String>> parameter) {
    return new HistoryQuery(
        parameter.apply("swarm"),
        parameter.apply("since").map(text -> time("since", text)),
        parameter.apply("until").map(text -> time("until", text)),
        parameter.apply("type"),
        parameter.apply("id"),
        parameter.apply("name"),
        parameter.apply("service"),
        parameter.apply("node"),
        parameter
            .apply("cursor")
            .map(text -> HistoryCursor.parse(text).orElseThrow(() -> invalid("cursor", text))),
        parameter.apply("limit").map(HistoryResource::limit).orElse(HistoryQuery.DEFAULT_LIMIT));
  }

  /**
   * Parses a time parameter.
   *
   * @throws RejectedException 400 unless it is RFC 3339 or seconds since 1970
   */
  public static Instant time(String name, String text) {
    try {
      Instant time = OffsetDateTime.parse(text).toInstant().truncatedTo(ChronoUnit.MICROS);
      if (Math.abs(time.getEpochSecond()) >= MAX_SECONDS.longValue()) {
        throw invalid(name, text);
      }
      return time;
    } catch (DateTimeParseException _) {
      return seconds(name, text);
    }
  }

  private static Instant seconds(String name, String text) {
    if (!text.matches("\\d{1,12}(\\.\\d{1,9})?")) {
      throw invalid(name, text);
    }
    BigDecimal seconds = new BigDecimal(text);
    if (seconds.compareTo(MAX_SECONDS) >= 0) {
      throw invalid(name, text);
    }
    long micros = seconds.movePointRight(6).longValue();
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }

  private static int limit(String text) {
    int limit = text.matches("\\d{1,4}") ? Integer.parseInt(text) : 0;
    if (limit < 1 || limit > HistoryQuery.LARGEST_LIMIT) {
      throw invalid("limit", text);
    }
    return limit;
  }

  private static RejectedException invalid(String name, String text) {
    return RejectedException.badParameter("invalid value for " + name + ": " + text);
  }
}
