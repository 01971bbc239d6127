package dev.waggle.manager.core.reading.site;

import dev.waggle.model.object.Service;
import dev.waggle.model.site.Site;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What one manager remembers of a site. Times are those of a monotonic clock. */
public final class Watched {
  /** The proxies poll every 5 s and load at most every 2 s. Until then old routes may answer. */
  static final long LOAD_MILLIS = 10_000;

  private static final long UP_PERIOD_MILLIS = 30_000;
  private static final long DOWN_PERIOD_MILLIS = 5_000;
  private static final int MAX_ROUTINGS = 10;

  private Site site;
  private Service service;
  private Routing routing;
  private long routedMillis;
  private long askedMillis = Long.MIN_VALUE;
  private boolean isAsking;
  private @Nullable Answer answer;

  /** The routings with which the site was up when last asked, oldest first. */
  private final Set<Routing> worked = new LinkedHashSet<>();

  Watched(Site site, Service service, Routing routing, long now) {
    this.site = site;
    this.service = service;
    this.routing = routing;
    this.routedMillis = now;
  }

  void update(Site next, Service stored, Routing loaded, long now) {
    if (!loaded.equals(routing)) {
      routedMillis = now;
    }
    site = next;
    service = stored;
    routing = loaded;
  }

  public Site site() {
    return site;
  }

  Service service() {
    return service;
  }

  Routing routing() {
    return routing;
  }

  boolean isStopped() {
    return service.spec().isReplicated() && service.spec().replicas() == 0;
  }

  boolean isChecked() {
    return site.checked() && !isStopped();
  }

  boolean workedWith(Routing earlier) {
    return worked.contains(earlier);
  }

  /** Returns the last answer. A failure is left out while the proxies may still be loading. */
  Optional<Answer> answer() {
    return Optional.ofNullable(answer)
        .filter(last -> isChecked() && (last.isUp() || !wasAskedWhileLoading()));
  }

  private boolean wasAskedWhileLoading() {
    return askedMillis >= routedMillis && askedMillis < loadedMillis();
  }

  /** Returns the last answer, if the request went by the present labels and is not older. */
  Optional<Answer> answerSince(long millis) {
    return askedMillis >= Math.max(millis, loadedMillis()) ? answer() : Optional.empty();
  }

  long askedMillis() {
    return askedMillis;
  }

  private long loadedMillis() {
    return routedMillis + LOAD_MILLIS;
  }

  boolean isDue(long now) {
    boolean isUp = answerSince(Long.MIN_VALUE).filter(Answer::isUp).isPresent();
    return isDue(now - (isUp ? UP_PERIOD_MILLIS : DOWN_PERIOD_MILLIS), now);
  }

  /** Whether the last request is older than {@code millis}, or than the proxies' routes. */
  boolean isDue(long millis, long now) {
    return isChecked()
        && !isAsking
        && (askedMillis < millis || (askedMillis < loadedMillis() && now >= loadedMillis()));
  }

  void begin() {
    isAsking = true;
  }

  /** Takes the answer to the request that was sent at {@code millis}. */
  void end(long millis, Answer next) {
    isAsking = false;
    askedMillis = millis;
    answer = next;
    if (millis >= loadedMillis()) {
      worked.remove(routing);
      if (next.isUp()) {
        worked.add(routing);
      }
      if (worked.size() > MAX_ROUTINGS) {
        worked.remove(worked.iterator().next());
      }
    }
  }
}
