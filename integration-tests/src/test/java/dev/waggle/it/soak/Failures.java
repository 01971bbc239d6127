package dev.waggle.it.soak;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds lost rows, and requests that failed outside an allowed outage. */
record Failures(List<Episode> episodes, List<Request> requests) {
  private static final String ROW = "%-44s %6s %8s %6s %7s %11s %11s";

  List<Request> unexpected() {
    return requests.stream().filter(this::isUnexpected).toList();
  }

  private boolean isUnexpected(Request request) {
    return !request.ok()
        && episodes.stream().noneMatch(episode -> episode.allowsFailureOf(request));
  }

  List<Long> acknowledged() {
    return requests.stream().filter(Request::ok).map(Request::row).filter(row -> row > 0).toList();
  }

  List<Long> lost(Set<Long> stored) {
    return acknowledged().stream().filter(row -> !stored.contains(row)).toList();
  }

  /** Formats a table. The last columns give seconds until the last failure and the bound. */
  List<String> table() {
    List<String> lines = new ArrayList<>();
    lines.add(
        ROW.formatted("event", "took", "requests", "failed", "outside", "there", "elsewhere"));
    episodes.forEach(episode -> lines.add(row(episode)));
    return lines;
  }

  private String row(Episode episode) {
    List<Request> during =
        requests.stream()
            .filter(it -> !it.end().isBefore(episode.start()) && it.end().isBefore(episode.end()))
            .toList();
    List<Request> failed = during.stream().filter(request -> !request.ok()).toList();
    Optional<Outage> outage = episode.outage();
    return ROW.formatted(
        episode.name(),
        seconds(episode.start(), episode.end()) + " s",
        during.size(),
        failed.size(),
        failed.stream().filter(this::isUnexpected).count(),
        outage.map(it -> use(it, failed, true)).orElse("none"),
        outage.map(it -> use(it, failed, false)).orElse("none"));
  }

  private static String use(Outage outage, List<Request> failed, boolean there) {
    Instant last =
        failed.stream()
            .filter(request -> (request.machine() == outage.machine()) == there)
            .map(Request::start)
            .reduce(outage.struck(), (one, other) -> one.isAfter(other) ? one : other);
    Instant bound = outage.bound(there ? outage.machine() : outage.machine() + 1);
    return seconds(outage.struck(), last) + "/" + seconds(outage.struck(), bound) + " s";
  }

  private static long seconds(Instant from, Instant to) {
    return Duration.between(from, to).toSeconds();
  }
}
