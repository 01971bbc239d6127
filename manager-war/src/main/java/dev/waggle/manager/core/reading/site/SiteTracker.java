package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.deciders.site.RecipeProxy;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.reading.site.Watched.Trigger;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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

  /** A request to send to the proxy's port on this machine. */
  public record Probe(Watched watched, Trigger trigger, Site site, int port) {}

  private Map<String, Watched> sites = Map.of();
  private Optional<RecipeProxy> proxy = Optional.empty();
  private ClusterState state = ClusterState.empty();

  /** The tasks that keep the router for missing routes in the proxies, and since when. */
  private Set<TaskId> markers = Set.of();

  private long markedMillis;

  /** When each deploy first asked this manager. With a new leader the grace begins again. */
  private final Map<String, Long> checks = new LinkedHashMap<>();

  /** Derives the sites from the state, and forgets those that are gone. */
  public void update(ClusterState next, long now) {
    boolean isSame = next.services() == state.services();
    state = next;
    proxy = RecipeProxy.of(next);
    Set<TaskId> running = proxy.map(RecipeProxy::catchAllTasks).orElse(Set.of());
    if (!running.equals(markers)) {
      markers = running;
      markedMillis = now + Watched.LOAD_MILLIS;
    }
    if (isSame) {
      return;
    }
    Map<String, Watched> current = new TreeMap<>();
    for (Service service :
        proxy.isEmpty() ? List.<Service>of() : next.services().stream().toList()) {
      List<Site> own = proxy.orElseThrow().sitesOf(service);
      if (own.isEmpty()) {
        continue;
      }
      Routing routing = Routing.of(next, service.spec());
      for (Site site : own) {
        if (current.size() < MAX_SITES) {
          String key = site.host() + site.path() + " " + site.service();
          Watched watched = sites.getOrDefault(key, new Watched(site, service, routing, now));
          watched.update(site, service, routing, now);
          current.put(key, watched);
        }
      }
    }
    sites = current;
  }

  /** Returns the regular requests that are due. Each must be {@linkplain #record recorded}. */
  public List<Probe> due(long now) {
    return begin(Trigger.WATCH, sites.values().stream().filter(watched -> watched.isDue(now)));
  }

  /** Returns the requests that a deploy waits for. */
  public List<Probe> due(String stack, SiteCheck.Request request, long now) {
    long began = began(request, now);
    return begin(
        Trigger.DEPLOY,
        of(stack)
            .filter(watched -> watched.answerSince(began).filter(Answer::isUp).isEmpty())
            .filter(
                watched ->
                    watched.isDue(Trigger.DEPLOY, Math.max(began, now - RETRY_MILLIS), now)));
  }

  private List<Probe> begin(Trigger trigger, Stream<Watched> due) {
    List<Watched> all = due.toList();
    all.forEach(one -> one.begin(trigger));
    return all.stream()
        .map(
            one ->
                new Probe(
                    one,
                    trigger,
                    one.site(),
                    proxy.orElseThrow().port(one.site().secure()).orElseThrow()))
        .toList();
  }

  public void record(Probe probe, long sentMillis, Answer answer) {
    boolean isApplication =
        answer.kind() == Answer.Kind.BARE_404 && !markers.isEmpty() && sentMillis >= markedMillis;
    Watched watched = probe.watched();
    watched.end(probe.trigger(), sentMillis, isApplication ? answer.asHttp() : answer);
    if (watched.answer().filter(Answer::isUp).isPresent()
        && watched.suspect()
            == new Stack(state, watched.service().stack().orElse("")).newestNumber()) {
      watched.suspect(0);
    }
  }

  /** Returns the revisions that were replaced while their deploy waited for a failing site. */
  public List<Long> replacedWhileDown(String stack) {
    return state.revisionsOf(stack).stream()
        .skip(1)
        .filter(revision -> !revision.hasFailed())
        .map(StackRevision::number)
        .filter(number -> of(stack).anyMatch(watched -> watched.suspect() == number))
        .toList();
  }

  public List<SiteStatus> statuses() {
    return sites.values().stream().map(this::status).toList();
  }

  /** Judges the sites of the stack's newest revision. */
  public SiteCheck check(String stack, SiteCheck.Request request, long now) {
    Stack stored = new Stack(state, stack);
    boolean hasCatchAll = proxy.filter(RecipeProxy::hasCatchAll).isPresent();
    SiteDeployCheck judge = SiteDeployCheck.of(stored, hasCatchAll, request, began(request, now));
    List<SiteCheck.Result> results = new ArrayList<>();
    long deadline = now;
    for (Watched watched : of(stack).toList()) {
      SiteCheck.Outcome outcome = judge.outcome(watched);
      if (request.revision() == stored.newestNumber() && judge.isToBlame(watched)) {
        watched.suspect(request.revision());
      }
      results.add(new SiteCheck.Result(status(watched), outcome));
      if (outcome == SiteCheck.Outcome.PENDING) {
        deadline = Math.max(deadline, judge.deadline(watched));
      }
    }
    return new SiteCheck(results, (deadline - now + 999) / 1_000);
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

  private SiteStatus status(Watched watched) {
    Site site = watched.site();
    Optional<Answer> answer = watched.answer();
    SiteStatus.State state =
        answer
            .map(Answer::state)
            .orElse(watched.isChecked() ? SiteStatus.State.UNKNOWN : SiteStatus.State.UNCHECKED);
    String silence =
        watched.isStopped() ? "stopped" : site.checked() ? "not asked yet" : "not checked";
    return new SiteStatus(
        site.url(),
        site.host(),
        site.service(),
        watched.service().stack(),
        state,
        answer.map(Answer::text).orElse(silence),
        answer.map(Answer::status).filter(status -> status > 0),
        answer
            .filter(last -> !last.isUp())
            .map(last -> LikelyCause.of(proxy.orElseThrow(), watched, last)),
        answer.map(Answer::millis),
        answer.map(Answer::at),
        answer.flatMap(Answer::certificate));
  }
}
