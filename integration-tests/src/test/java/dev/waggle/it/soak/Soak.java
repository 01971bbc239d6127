package dev.waggle.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.HostRegistries;
import dev.waggle.it.soak.Event.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** One soak run: executes the schedule, measures resources twice, and checks the results. */
final class Soak {
  private static final Duration WARM_UP = Duration.ofMinutes(10);
  private static final int EXAMPLES = 5;

  private final Site site;
  private final Shop shop;
  private final Clients clients;
  private final Report report;
  private final Changes changes;
  private final Faults faults;
  private final Certificates certificates;
  private final Members members;
  private final Instant start = Instant.now();
  private final List<Episode> episodes = new ArrayList<>();

  /** The JVM of each node that is never restarted, by machine: only there a leak can add up. */
  private final Map<Integer, Long> witnesses = new TreeMap<>();

  private final List<Measurement> measurements = new ArrayList<>();
  private final Plateau plateau = new Plateau();
  private List<Long> ticks = List.of(Shop.COMPOSE_MINUTE);
  private long minuteOfBaseline;
  private long minutesExcusedForCron;

  Soak(Changes changes, HostRegistries registry, Report report) {
    this.changes = changes;
    this.report = report;
    site = changes.site();
    shop = changes.shop();
    clients = changes.clients();
    faults = new Faults(site, shop, registry, clients);
    certificates = new Certificates(site);
    members = new Members(site);
  }

  /** The first round is played to its end, however long it takes. */
  void play(Schedule schedule, Duration length) {
    Instant end = start.plus(length);
    Duration third = length.dividedBy(3);
    Instant warm = start.plus(third.compareTo(WARM_UP) < 0 ? third : WARM_UP);
    Schedule.OPENING.forEach(this::play);
    chooseWitnesses();
    for (boolean first = true; first || Instant.now().isBefore(end); first = false) {
      for (Event event : schedule.nextRound()) {
        if (measurements.isEmpty() && Instant.now().isAfter(warm)) {
          measure("baseline");
          minuteOfBaseline = minutes();
        }
        if (first || Instant.now().isBefore(end)) {
          play(event);
        }
      }
    }
    Schedule.CLOSING.forEach(this::play);
    measure("end");
  }

  /** Picks a follower and a worker to never restart, so faults can hit leader and reports. */
  private void chooseWitnesses() {
    List<Integer> exposed = List.of(site.swarm().leader(), faults.reports());
    for (List<Integer> role : List.of(site.swarm().managers(), site.swarm().workers())) {
      int host = role.stream().filter(it -> !exposed.contains(it)).findFirst().orElseThrow();
      witnesses.put(host, site.nodes().jvm(host));
    }
    report.progress("the nodes of " + witnessNames() + " are not restarted from now on");
  }

  private List<String> witnessNames() {
    return witnesses.keySet().stream().map(site::name).toList();
  }

  private void play(Event event) {
    List<Integer> all = site.swarm().machines();
    int any = event.pick(all);
    int restartable =
        event.pick(all.stream().filter(host -> !witnesses.containsKey(host)).toList());
    Kind kind = event.kind();
    String name = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    switch (kind) {
      case ROTATE_CA -> episode(name, certificates::rotate);
      case RENEW_CERTIFICATES -> episode(name, certificates::assertRenewed);
      case FILL_REVISIONS -> episode(name, changes::fillRevisions);
      case MOVE_VOLUME -> episode(name, faults::moveVolume);
      case BLACKOUT -> episode(name, faults::blackout);
      case CUT_PRIMARY -> {
        int primary = members.awaitPrimary();
        episode(at("power cut", primary), () -> faults.powerCut(primary));
      }
      case DEPLOY -> episode(name, changes::deploy);
      case ROLLBACK -> episode(name, changes::rollback);
      case FAILED_DEPLOY -> episode(name, changes::failedDeploy);
      case ROTATE_SECRET -> episode(name, changes::rotateSecret);
      case CRON -> episode(name, changes::cron);
      case AUTOSCALE -> episode(name, changes::autoscale);
      case BACKUP -> episode(name, changes::backup);
      case UPDATE_DATABASE -> episode(name, faults::updateDatabase);
      case DRAIN_AND_REBALANCE -> episode(at(name, any), () -> faults.drainAndRebalance(any));
      case STOP_NODE ->
          episode(at(name, restartable), () -> changes.restartNode(restartable, "TERM"));
      case KILL_NODE ->
          episode(at(name, restartable), () -> changes.restartNode(restartable, "KILL"));
      case RESTART_ENGINE -> episode(at(name, any), () -> faults.restartEngine(any));
      case POWER_CUT -> episode(at(name, restartable), () -> faults.powerCut(restartable));
      case FULL_DISK -> episode(at(name, any), () -> faults.fullDisk(any));
    }
  }

  private String at(String name, int host) {
    String role = site.swarm().managers().contains(host) ? "follower" : "worker";
    return "%s %s (%s%s%s)"
        .formatted(
            name,
            site.name(host),
            host == site.swarm().leader() ? "leader" : role,
            host == members.awaitPrimary() ? ", primary" : "",
            host == faults.reports() ? ", reports" : "");
  }

  private void episode(String name, Callable<String> action) {
    Instant began = Instant.now();
    String seen = attempt(name, action);
    attempt("recovery from " + name, this::recover);
    Episode episode = new Episode(name, began, Instant.now(), faults.takeOutage());
    episodes.add(episode);
    if (faults.takeHitOfReports() || episode.outage().isPresent()) {
      minutesExcusedForCron += Duration.between(began, episode.end()).toMinutes() + 2;
    }
    // The opening's ten builds would hide a slow growth.
    if (!witnesses.isEmpty()) {
      attempt("sizes after " + name, this::sample);
    }
    List<Request> requests =
        clients.requests().stream().filter(request -> !request.end().isBefore(began)).toList();
    report.progress(
        "minute %d, %s: %s; %d of %d requests failed"
            .formatted(
                minutes(),
                name,
                seen,
                requests.stream().filter(request -> !request.ok()).count(),
                requests.size()));
    List<Request> unexpected = new Failures(episodes, requests).unexpected();
    if (!unexpected.isEmpty()) {
      report.violation(name + ": requests failed outside its bound: " + some(unexpected));
    }
  }

  private String sample() throws IOException {
    new Gauges(site).sampleManagers(plateau);
    Files.write(Site.RESULTS.resolve("sizes.txt"), plateau.allSamples());
    return "sampled";
  }

  private String recover() {
    shop.awaitRunning();
    members.awaitPrimary();
    clients.awaitServed(site.swarm().machines(), shop.release());
    assertThat(shop.machinesOf("reports")).as("reports").containsExactly(faults.reports());
    List<Long> earlier = ticks;
    ticks = changes.ticks();
    assertThat(ticks).as("the rows of reports").containsAll(earlier);
    return "recovered";
  }

  private String attempt(String name, Callable<String> action) {
    try {
      return action.call();
    } catch (Exception | AssertionError e) {
      report.violation(name + ": " + e);
      return "FAILED";
    }
  }

  private void measure(String moment) {
    Schedule.LEVELLING.forEach(this::play);
    episode(
        "measure",
        () -> {
          shop.awaitBalanced();
          recover();
          Measurement measured =
              new Gauges(site).measure(moment, site.name(shop.machinesOf("cache").getFirst()));
          measurements.add(measured);
          return measured.roles();
        });
  }

  void judge() throws IOException {
    clients.stop();
    Failures failures = new Failures(episodes, clients.requests());
    Files.write(
        Site.RESULTS.resolve("failed-requests.txt"),
        failures.requests().stream().filter(it -> !it.ok()).map(Request::toString).toList());
    report.table(
        "Failed requests. At the struck machine (there) and elsewhere: the last one/the bound",
        failures.table());
    attempt("resources", this::judgeDrift);
    report.table("The managers' data directories: the median of each third, KB", plateau.table());
    plateau.violations().forEach(report::violation);
    report.table(
        "After " + minutes() + " minutes",
        List.of(attempt("rows", () -> judgeRows(failures)), attempt("cron", this::judgeCron)));
  }

  private String judgeDrift() {
    assertThat(measurements).as("measurements").hasSize(2);
    Drift drift = new Drift(measurements.get(0), measurements.get(1));
    report.table(
        "Resources at minute %d and at the end. Never restarted: %s"
            .formatted(minuteOfBaseline, witnessNames()),
        drift.table());
    drift.violations().forEach(report::violation);
    witnesses.forEach((host, jvm) -> assertThat(site.nodes().jvm(host)).isEqualTo(jvm));
    return "judged";
  }

  private String judgeRows(Failures failures) {
    Set<Long> stored = clients.get("/rows").lines().map(Long::valueOf).collect(Collectors.toSet());
    List<Long> lost = failures.lost(stored);
    if (!lost.isEmpty()) {
      report.violation("acknowledged rows are lost: " + some(lost));
    }
    return "%d rows were acknowledged, and %d of them are lost. %d requests failed outside a bound."
        .formatted(failures.acknowledged().size(), lost.size(), failures.unexpected().size());
  }

  /** Checks the cron job. It may miss a run in each minute of an outage, or of a hit on reports. */
  private String judgeCron() {
    long runs = ticks.size() - 1L;
    assertThat(runs)
        .as("minutes with a run")
        .isGreaterThanOrEqualTo(minutes() - minutesExcusedForCron - 1);
    return "The cron job wrote in " + runs + " minutes.";
  }

  private long minutes() {
    return Duration.between(start, Instant.now()).toMinutes();
  }

  private static String some(List<?> all) {
    return all.size() + ", such as " + all.stream().limit(EXAMPLES).toList();
  }
}
