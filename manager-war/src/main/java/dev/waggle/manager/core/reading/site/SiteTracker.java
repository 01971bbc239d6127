package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.deciders.stack.Overlap;
import dev.waggle.manager.core.deciders.stack.RolloutScope;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.reading.site.Watched.Trigger;
import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.site.SiteStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sites of a swarm and their answers to one manager. It says which requests are due, and sends
 * none. Nothing here is replicated: each manager asks for itself. Not thread-safe.
 */
public final class SiteTracker {
  public static final int MAX_SITES = 1_000;

  /** A deploy asks a failing site this often. */
  private static final long RETRY_MILLIS = 1_000;

  private static final int MAX_CHECKS = 100;

  /** A deploy's default timeout, and some time for a manager's restart. */
  private static final long RECENT_MILLIS = 900_000;

  /**
   * A revision that appears later than this after the requests before a write is not that write.
   */
  private static final long WRITE_MILLIS = 60_000;

  /** A visit to make through the proxy's port on this machine. */
  public record Probe(Watched watched, Trigger trigger, Visit visit) {}

  private Map<String, Watched> sites = Map.of();
  private Optional<RecipeProxy> proxy = Optional.empty();
  private Optional<Routers> routers = Optional.empty();
  private ClusterState state = ClusterState.empty();

  /** The tasks that keep the router for missing routes in the proxies, and since when. */
  private Set<TaskId> markers = Set.of();

  private long markedMillis;

  /** When each deploy first asked this manager. With a new leader the grace begins again. */
  private final Map<String, Long> checks = new LinkedHashMap<>();

  /** When this manager last asked a stack's sites before a write. */
  private final Map<String, Long> writes = new HashMap<>();

  /** Derives the sites from the state, and forgets those that are gone. */
  public void update(ClusterState next, long now) {
    ClusterState last = state;
    state = next;
    proxy = RecipeProxy.of(next);
    Set<TaskId> running = proxy.map(RecipeProxy::catchAllTasks).orElse(Set.of());
    if (!running.equals(markers)) {
      markers = running;
      markedMillis = now + Watched.LOAD_MILLIS;
    }
    Predicate<Watched> isNew =
        watched -> watched.stack(last).newestNumber() != watched.stack(next).newestNumber();
    sites.values().stream().filter(isNew).forEach(one -> one.endRevision(one.stack(last)));
    if (next.services() != last.services()) {
      routers = proxy.map(Routers::new);
      sites = proxy.map(found -> derive(found, now)).orElse(Map.of());
    }
    writes.values().removeIf(millis -> now - millis > WRITE_MILLIS);
    for (Watched watched : sites.values()) {
      Stack stack = watched.stack(next);
      if (isNew.test(watched) && watched.isChecked() && isRecent(stack)) {
        watched.doubt(RolloutScope.of(stack)::isChanged);
        watched.setAskedBefore(writes.containsKey(stack.name()));
      }
      watched.updateRollout(stack, isNew.test(watched), now);
      watched.updateCover(next, now);
    }
  }

  /** A manager that has just started does not blame an old release for what it finds. */
  private static boolean isRecent(Stack stack) {
    return stack
        .newest()
        .filter(newest -> stack.state().clusterMillis() - newest.createdMillis() < RECENT_MILLIS)
        .isPresent();
  }

  private Map<String, Watched> derive(RecipeProxy found, long now) {
    Map<String, List<Watched>> known =
        sites.values().stream().collect(Collectors.groupingBy(one -> one.stack(state).name()));
    Map<String, Watched> current = new TreeMap<>();
    for (Service service : state.services().stream().toList()) {
      List<Site> own = found.sitesOf(service);
      for (Site site : own) {
        if (current.size() < MAX_SITES) {
          Watched watched = sites.get(key(site));
          if (watched == null) {
            Stack stack = new Stack(state, service.stack().orElse(""));
            List<Watched> others = known.getOrDefault(stack.name(), List.of());
            boolean isGuessed = others.isEmpty() && hasRunBeforeFailure(stack, site);
            Routing routing = Routing.of(state, service.spec());
            watched =
                new Watched(site, service, routing, inherited(site, own, others), isGuessed, now);
          }
          watched.updateService(state, routers.orElseThrow(), site, service, now);
          current.put(key(site), watched);
        }
      }
    }
    return current;
  }

  private static String key(Site site) {
    return site.host() + site.path() + " " + site.service();
  }

  /**
   * A manager that has restarted knows only the revisions, and must not clear a failure for that.
   */
  private static boolean hasRunBeforeFailure(Stack stack, Site site) {
    return stack.newest().filter(StackRevision::hasFailed).isPresent()
        && RolloutScope.of(stack)
            .goodSpec(site.service())
            .filter(spec -> !Watched.isStopped(spec) && !Site.of(spec).isEmpty())
            .isPresent();
  }

  /**
   * A new name, path or service is compared with the one that it replaces. An added name shares
   * only the excuse of its service's best name, since it may rightly answer 400.
   */
  private SiteHistory inherited(Site site, List<Site> own, List<Watched> others) {
    Predicate<Watched> isSibling = old -> old.site().service().equals(site.service());
    Predicate<Watched> isReplaced =
        old ->
            isSibling.test(old)
                ? own.stream().noneMatch(one -> key(one).equals(key(old.site())))
                : old.site().host().equals(site.host())
                    && old.site().path().equals(site.path())
                    && state.serviceNamed(old.site().service()).isEmpty();
    Optional<Answer> excuse =
        others.stream()
            .filter(isSibling)
            .flatMap(old -> old.history().before().stream())
            .min(Comparator.comparing(answer -> answer.grade().orElseThrow()))
            .filter(Answer::isFault);
    return others.stream()
        .filter(isReplaced)
        .map(Watched::history)
        .max(Comparator.comparing(SiteHistory::hadSuccess))
        .orElse(new SiteHistory(excuse, false, false));
  }

  /** Returns the regular requests that are due. Each must be {@linkplain #record recorded}. */
  public List<Probe> due(long now) {
    return begin(Trigger.WATCH, sites.values().stream().filter(one -> one.isDue(now)), now);
  }

  /** Returns the requests that tell how the stack's sites are before a write. */
  public List<Probe> dueBefore(String stack, long now) {
    writes.put(stack, now);
    return begin(
        Trigger.BEFORE_WRITE,
        of(stack).filter(watched -> watched.isDue(Trigger.BEFORE_WRITE, now, now)),
        now);
  }

  /** Whether a write should wait for an answer. It does not for a site that hangs already. */
  public boolean lacksAnswers(String stack, long sinceMillis) {
    return of(stack)
        .filter(watched -> watched.askedMillis() < sinceMillis)
        .anyMatch(watched -> watched.answer().filter(last -> last.status() == 0).isEmpty());
  }

  /** Compares with the present answers from now on. A new revision does that by itself. */
  public void beginRestart(String stack) {
    of(stack).forEach(watched -> watched.beginRelease(watched.stack(state)));
  }

  /** Returns the requests that a deploy waits for. */
  public List<Probe> due(String stack, SiteCheck.Request request, long now) {
    long began = began(request, now);
    Map<Watched, SiteJudgement> judged = judged(stack, began);
    SiteDeployCheck check =
        SiteDeployCheck.of(asOf(stack, request), judged.values(), request, began);
    return begin(
        Trigger.DEPLOY,
        of(stack)
            .filter(one -> one.isDue(Trigger.DEPLOY, Math.max(began, now - RETRY_MILLIS), now))
            .filter(one -> !judged.containsKey(one) || check.mayImprove(judged.get(one))),
        now);
  }

  private List<Probe> begin(Trigger trigger, Stream<Watched> due, long now) {
    List<Probe> probes = new ArrayList<>();
    for (Watched one : due.toList()) {
      one.begin(trigger);
      Visit visit = new Visit(proxy.orElseThrow(), routers.orElseThrow(), one.site(), marks(now));
      probes.add(new Probe(one, trigger, visit));
    }
    return probes;
  }

  /** Whether the proxies have the recipe's own routers at that time. */
  private boolean marks(long millis) {
    return !markers.isEmpty() && millis >= markedMillis;
  }

  public void record(Probe probe, long sentMillis, Answer got) {
    Watched watched = probe.watched();
    Answer answer = got.kind() == Kind.BARE_404 && marks(sentMillis) ? got.as(Kind.HTTP) : got;
    if (watched.isCoveredAt(sentMillis) && answer.grade().isPresent() && !answer.isUnreached()) {
      answer = answer.as(Kind.OTHER_ROUTER);
    }
    watched.end(probe.trigger(), sentMillis, answer, judge(watched, Optional.of(answer)));
    if (watched.isInDoubt() && sentMillis > watched.rolledMillis()) {
      judge(watched, watched.answerSince(sentMillis)).ifPresent(this::review);
    }
  }

  /** Judges a release as a repeated deploy would, because no client may be left to ask. */
  private void review(SiteJudgement site) {
    Watched watched = site.watched();
    // The last answer of a manager that did not lead may be older than maintenance.
    if (site.isNoWorse()
        || (!watched.wasAskedBefore() && !watched.isBlamed() && site.answer().isMaintenance())) {
      watched.acquit();
    } else {
      Stack stack = watched.stack(state);
      long since = watched.rolledMillis();
      var request = new SiteCheck.Request(stack.newestNumber(), "", false, List.of());
      SiteDeployCheck.of(stack, judged(stack.name(), since).values(), request, since).blame(site);
    }
  }

  /** Returns the revisions that count as good, but were replaced while a site failed for them. */
  public List<Long> replacedWhileDown(String stack) {
    return state.revisionsOf(stack).stream()
        .filter(StackRevision::isGood)
        .map(StackRevision::number)
        .filter(number -> of(stack).anyMatch(watched -> watched.hasFailedUnder(number)))
        .toList();
  }

  public List<SiteStatus> statuses() {
    return sites.values().stream().map(watched -> status(watched, SiteJudgement::cause)).toList();
  }

  private Stack asOf(String name, SiteCheck.Request request) {
    Stack stack = new Stack(state, name);
    return new Overlap(stack).asOf(request.revision()).orElse(stack);
  }

  /** Judges the sites of the request's revision, or of the newest if that has overtaken it. */
  public SiteCheck check(String stack, SiteCheck.Request request, long now) {
    Stack stored = asOf(stack, request);
    long began = began(request, now);
    Map<Watched, SiteJudgement> judged = judged(stack, began);
    SiteDeployCheck check = SiteDeployCheck.of(stored, judged.values(), request, began);
    List<SiteCheck.Result> results = new ArrayList<>();
    long deadline = now;
    for (Watched watched : of(stack).toList()) {
      SiteJudgement site = judged.get(watched);
      Outcome outcome = site == null ? Outcome.PENDING : check.outcome(site);
      if (site != null
          && request.revision() == stored.newestNumber()
          && check.answersFor(watched)) {
        check.blame(site);
        if (outcome == Outcome.PASSED || outcome == Outcome.WARNING) {
          watched.acquit();
        }
      }
      // An answer from before the rollout has no cause to name.
      results.add(
          new SiteCheck.Result(
              status(watched, one -> site == null ? Optional.empty() : check.cause(one, outcome)),
              outcome));
      if (outcome == Outcome.PENDING) {
        deadline =
            Math.max(deadline, site == null ? check.deadline(watched) : check.deadline(site));
      }
    }
    return new SiteCheck(
        results,
        Math.ceilDiv(deadline - now, 1_000),
        Optional.of(check.unchecked(judged.values())).filter(names -> !names.isEmpty()));
  }

  /** Leaves out the sites that have not answered since then. */
  private Map<Watched, SiteJudgement> judged(String stack, long sinceMillis) {
    return of(stack)
        .flatMap(watched -> judge(watched, watched.answerSince(sinceMillis)).stream())
        .collect(Collectors.toMap(SiteJudgement::watched, site -> site));
  }

  private Optional<SiteJudgement> judge(Watched watched, Optional<Answer> answer) {
    return proxy.flatMap(
        found -> answer.map(one -> SiteJudgement.of(found, routers.orElseThrow(), watched, one)));
  }

  private Stream<Watched> of(String stack) {
    return sites.values().stream()
        .filter(one -> one.isChecked() && one.service().stack().equals(Optional.of(stack)));
  }

  private long began(SiteCheck.Request request, long now) {
    if (checks.putIfAbsent(request.id(), now) == null && checks.size() > MAX_CHECKS) {
      checks.remove(checks.keySet().iterator().next());
    }
    return checks.getOrDefault(request.id(), now);
  }

  private SiteStatus status(Watched watched, Function<SiteJudgement, Optional<String>> cause) {
    Site site = watched.site();
    Optional<Answer> answer = watched.answer();
    Optional<SiteJudgement> judged = judge(watched, answer);
    SiteStatus.State state =
        judged
            .map(SiteJudgement::state)
            .orElse(watched.isChecked() ? SiteStatus.State.UNKNOWN : SiteStatus.State.UNCHECKED);
    String silence =
        watched.isStopped() ? "stopped" : site.checked() ? "not asked yet" : "not checked";
    return new SiteStatus(
        site.url(),
        site.host(),
        site.service(),
        watched.service().stack(),
        state,
        judged.map(SiteJudgement::text).orElse(silence),
        answer.map(Answer::status).filter(status -> status > 0),
        judged.flatMap(cause),
        answer.map(Answer::millis),
        answer.map(Answer::at),
        answer.flatMap(Answer::certificate));
  }
}
