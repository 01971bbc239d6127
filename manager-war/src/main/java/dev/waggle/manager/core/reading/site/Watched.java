package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.deciders.stack.RolloutScope;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.SiteLabels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one manager remembers of a site. Times are those of a monotonic clock. */
public final class Watched {
  /** The proxies poll every 5 s and load at most every 2 s. Until then old routes may answer. */
  static final long LOAD_MILLIS = 10_000;

  private static final long UP_PERIOD_MILLIS = 30_000;
  private static final long DOWN_PERIOD_MILLIS = 5_000;

  /** Without a health check a task counts as running before its program listens. */
  private static final Duration GRACE = Duration.ofSeconds(60);

  private static final Duration GRACE_IF_HEALTHY = Duration.ofSeconds(20);

  /** Each has its own request, since the watch's may hang, or queue behind others that do. */
  public enum Trigger {
    WATCH,
    BEFORE_WRITE,
    DEPLOY
  }

  private Site site;
  private Service service;
  private Routing routing;
  private long routedMillis;
  private long askedMillis = Long.MIN_VALUE;
  private final Set<Trigger> asking = EnumSet.noneOf(Trigger.class);
  private @Nullable Answer answer;

  private SiteHistory history;

  /** Whether a failure from before this manager's start is taken to have followed success. */
  private boolean isGuessed;

  /** When the stack's rollout was last seen to go on. An earlier answer may be an old task's. */
  private long rolledMillis = Long.MIN_VALUE;

  /** The site's service, and all that it depends on: a web server answers for its application. */
  private List<Service> behind = List.of();

  private List<Service> ofStack = List.of();

  /** A router may use the middlewares and balancers of the stack's other services. */
  private List<TraefikLabels> labelsOfStack = List.of();

  /** Whether this manager asked just before the newest revision was stored. */
  private boolean wasAskedBefore;

  private Set<String> stoppedBehind = Set.of();
  private List<Routers.Router> rivals = List.of();

  /** The other service whose router gets the site's requests. */
  private Optional<String> cover = Optional.empty();

  /** The proxies may keep such a router until then. */
  private long coveredMillis = Long.MIN_VALUE;

  /** When a task was first found not to listen on the site's port. */
  private long elsewhereMillis = Long.MAX_VALUE;

  /** When a task was last found to listen nowhere yet. */
  private long startingMillis = Long.MIN_VALUE;

  /** The services behind the site that have changed since it was last seen to be no worse. */
  private final Set<String> unproved = new HashSet<>();

  /** Whether the site has failed under the newest revision, and has not been well since. */
  private boolean isBlamed;

  /** The revisions that were replaced while the site failed for them. */
  private final Set<Long> replaced = new HashSet<>();

  Watched(
      Site site,
      Service service,
      Routing routing,
      SiteHistory history,
      boolean isGuessed,
      long now) {
    this.site = site;
    this.service = service;
    this.routing = routing;
    this.history = history;
    this.isGuessed = isGuessed;
    this.routedMillis = now;
  }

  /** Call it before the other updates, which belong to the next revision. */
  void endRevision(Stack stack) {
    beginRelease(stack);
    if (isBlamed && !unproved.isEmpty()) {
      replaced.add(stack.newestNumber());
    }
    isBlamed = false;
  }

  /** Makes the last answer the one to compare with, if the services behind the site ran well. */
  void beginRelease(Stack stack) {
    // The rollout of another service may never end, and is not to blame for maintenance.
    if (!isBlamed
        && behind().noneMatch(unproved::contains)
        && answer().filter(Answer::isMaintenance).isPresent()) {
      acquit();
    }
    boolean isGood =
        stack.newest().map(StackRevision::isGood).orElse(true)
            || behind().noneMatch(RolloutScope.of(stack)::isChanged);
    if (isGood && !isInDoubt() && stoppedBehind.isEmpty()) {
      history = history.next(answerSince(Long.MIN_VALUE));
    }
  }

  void updateRollout(Stack stack, boolean isNew, long now) {
    if (isNew || stack.newest().filter(StackRevision::isRollingOut).isPresent()) {
      rolledMillis = now;
    }
    isGuessed =
        isGuessed
            && (isInDoubt() || stack.newest().filter(StackRevision::isGood).isEmpty())
            && behind().anyMatch(RolloutScope.of(stack)::differsFromGood);
  }

  void updateService(ClusterState state, Routers routers, Site next, Service stored, long now) {
    Routing loaded = Routing.of(state, stored.spec());
    List<TraefikLabels> shared = routers.labelsOfStack(stored);
    if (!loaded.equals(routing) || !shared.equals(labelsOfStack)) {
      routedMillis = now;
    }
    labelsOfStack = shared;
    site = next;
    service = stored;
    routing = loaded;
    rivals = routers.rivals(site, routing.labels());
    behind =
        stored.stack().isPresent() ? stack(state).withDependencies(stored.name()) : List.of(stored);
    ofStack = stored.stack().isPresent() ? stack(state).services() : behind;
    Set<String> stopped =
        behind.stream()
            .filter(one -> isStopped(one.spec()))
            .map(Service::name)
            .collect(Collectors.toSet());
    // What the site answered for want of a service says nothing about that service's start.
    if (!stopped.containsAll(stoppedBehind)) {
      history = history.afterStop();
      answer = null;
      askedMillis = Long.MIN_VALUE;
    }
    stoppedBehind = stopped;
  }

  /** Traefik has a service's routers only while one of its tasks runs. */
  void updateCover(ClusterState state, long now) {
    Optional<String> next =
        rivals.stream()
            .map(Routers.Router::service)
            .filter(rival -> LikelyCause.runs(state, rival))
            .findFirst()
            .map(Service::name)
            .filter(name -> !name.equals(site.service()));
    coveredMillis = cover.isPresent() ? now + LOAD_MILLIS : coveredMillis;
    cover = next;
  }

  Stack stack(ClusterState state) {
    return new Stack(state, service.stack().orElse(""));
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

  SiteHistory history() {
    return isGuessed ? new SiteHistory(history.before(), true, true) : history;
  }

  Stream<String> behind() {
    return behind.stream().map(Service::name);
  }

  /**
   * Returns the services whose change may break the site. A file need not name what a site calls.
   */
  Stream<String> suspects() {
    return suspectServices().map(Service::name);
  }

  private Stream<Service> suspectServices() {
    return (history.wasWell() && stoppedBehind.isEmpty() ? ofStack : behind).stream();
  }

  Optional<String> cover() {
    return cover;
  }

  /** Whether a router of another service matches the site's request, too. */
  boolean hasRival() {
    return rivals.stream().anyMatch(rival -> !rival.service().name().equals(site.service()));
  }

  boolean isCoveredAt(long millis) {
    return cover.isPresent() || millis < coveredMillis;
  }

  boolean isStopped() {
    return isStopped(service.spec());
  }

  static boolean isStopped(ServiceSpec spec) {
    return Stopped.is(spec) || spec.isScaledToZero();
  }

  boolean isChecked() {
    return site.checked() && !isStopped();
  }

  /** A web server's health check says nothing about a changed application behind it. */
  long graceMillis(Predicate<String> isChanged) {
    boolean areReady =
        hasHealthCheck(service)
            && suspectServices()
                .filter(one -> isChanged.test(one.name()) && !one.spec().isJob())
                .allMatch(Watched::hasHealthCheck);
    return SiteLabels.of(service.spec())
        .grace()
        .orElse(areReady ? GRACE_IF_HEALTHY : GRACE)
        .toMillis();
  }

  /** Whether a health check, or the user's own grace period, says when a start is over. */
  boolean limitsItsStart() {
    return hasHealthCheck(service) || SiteLabels.of(service.spec()).grace().isPresent();
  }

  long startingMillis() {
    return startingMillis;
  }

  static boolean hasHealthCheck(Service one) {
    return one.spec()
        .taskTemplateOrEmpty()
        .containerOrEmpty()
        .healthcheck()
        .flatMap(Healthcheck::test)
        .filter(test -> test.size() > 1)
        .isPresent();
  }

  /** A replica that only starts slowly does not make its site down. */
  boolean hasListenedElsewhereForLong() {
    return elsewhereMillis <= askedMillis
        && askedMillis - elsewhereMillis >= graceMillis(_ -> false);
  }

  boolean isUnproved(String name) {
    return unproved.contains(name);
  }

  boolean isBlamed() {
    return isBlamed;
  }

  boolean isInDoubt() {
    return isBlamed || !unproved.isEmpty();
  }

  boolean hasFailedUnder(long revision) {
    return replaced.contains(revision);
  }

  long rolledMillis() {
    return rolledMillis;
  }

  void doubt(Predicate<String> isChanged) {
    unproved.addAll(suspects().filter(isChanged).toList());
  }

  boolean wasAskedBefore() {
    return wasAskedBefore;
  }

  void setAskedBefore(boolean was) {
    wasAskedBefore = was;
  }

  void blame(Predicate<String> isChanged) {
    doubt(isChanged);
    isBlamed = true;
  }

  void acquit() {
    unproved.clear();
    isBlamed = false;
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
    boolean isUp = !isInDoubt() && answerSince(Long.MIN_VALUE).filter(Answer::isUp).isPresent();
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
  void end(Trigger trigger, long millis, Answer next, Optional<SiteJudgement> judged) {
    asking.remove(trigger);
    if (millis < askedMillis) {
      return;
    }
    askedMillis = millis;
    answer = next;
    startingMillis =
        judged.filter(SiteJudgement::mayBeStarting).isPresent() ? millis : startingMillis;
    boolean listensElsewhere = judged.filter(SiteJudgement::listensElsewhere).isPresent();
    elsewhereMillis = listensElsewhere ? Math.min(elsewhereMillis, millis) : Long.MAX_VALUE;
    if (millis >= loadedMillis()) {
      history = history.with(next);
    }
  }
}
