package dev.waggle.manager.core.reading.site;

import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.site.Site;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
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

  /** Each has its own request, since the watch's may hang, or queue behind others that do. */
  public enum Trigger {
    WATCH,
    DEPLOY
  }

  private Site site;
  private Service service;
  private Routing routing;
  private long routedMillis;
  private long askedMillis = Long.MIN_VALUE;
  private final Set<Trigger> asking = EnumSet.noneOf(Trigger.class);
  private @Nullable Answer answer;

  /** Whether the site was up when last asked with each routing, oldest first. */
  private final Map<Routing, Boolean> worked = new LinkedHashMap<>();

  /** The revision that a deploy has blamed, until the site answers with it; else 0. */
  private long suspect;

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
    return Stopped.is(service.spec())
        || (service.spec().isReplicated() && service.spec().replicas() == 0);
  }

  boolean isChecked() {
    return site.checked() && !isStopped();
  }

  /** Empty if this manager has never asked with that routing. */
  Optional<Boolean> workedWith(Routing earlier) {
    return Optional.ofNullable(worked.get(earlier));
  }

  long suspect() {
    return suspect;
  }

  void suspect(long revision) {
    suspect = revision;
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
    return isDue(Trigger.WATCH, now - (isUp ? UP_PERIOD_MILLIS : DOWN_PERIOD_MILLIS), now);
  }

  /** Whether the last request is older than {@code millis}, or than the proxies' routes. */
  boolean isDue(Trigger trigger, long millis, long now) {
    return isChecked()
        && !asking.contains(trigger)
        && (askedMillis < millis || (askedMillis < loadedMillis() && now >= loadedMillis()));
  }

  void begin(Trigger trigger) {
    asking.add(trigger);
  }

  /** Takes the answer to the request that was sent at {@code millis}. */
  void end(Trigger trigger, long millis, Answer next) {
    asking.remove(trigger);
    if (millis < askedMillis) {
      return;
    }
    askedMillis = millis;
    answer = next;
    if (millis >= loadedMillis()) {
      worked.remove(routing);
      worked.put(routing, next.isUp());
      if (worked.size() > MAX_ROUTINGS) {
        worked.remove(worked.keySet().iterator().next());
      }
    }
  }
}
