package dev.waggle.manager.core.commands.stack.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.app.site.Locations;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.commands.stack.SiteVerdict;
import dev.waggle.manager.core.reading.site.Answer;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.reading.site.SiteTracker;
import dev.waggle.manager.core.reading.site.Visit;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.Listener;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** Deploys, and a manager's tracker whose requests a scripted proxy answers. */
abstract class SiteDeploys {
  static final String HTTPS =
      """
      services:
        proxy: {image: "traefik:v3", ports: ["80:80", "443:443"], networks: [web]}
        certs:
          image: lego
          deploy: {labels: {traefik.http.routers.no-route.rule: "Header(`Waggle-Check`, `1`)"}}
      networks: {web: {name: web}}
      """;

  static final String PLAIN =
      """
      services:
        db: {image: "db:1"}
        web:
          image: web:1
          networks: [web]
          deploy:
            replicas: 1
            labels:
              traefik.http.routers.shop.rule: Host(`shop.test`)
              traefik.http.services.shop.loadbalancer.server.port: 8000
      networks: {web: {external: true}}
      """;

  static final String DECLARED = PLAIN.replace(".shop.", ".waggle-shop_web-1.");

  static final String WIKI =
      """
      services:
        wiki:
          image: wiki:1
          networks: [web]
          deploy:
            labels:
              traefik.http.routers.wiki.rule: Host(`wiki.test`)
              traefik.http.services.wiki.loadbalancer.server.port: 3000
      """;

  final Shop shop = new Shop();

  /** The hosts that do not give {@link #answer}. */
  final Map<String, Answer> fixed = new HashMap<>();

  /** The redirects, from an address without its scheme. */
  final Map<String, String> redirects = new HashMap<>();

  final List<String> requested = new ArrayList<>();
  Answer ping = http(200);
  SiteTracker tracker = new SiteTracker();
  long now;
  long took;
  int checks;
  Answer answer = http(200);
  SiteCheck last = new SiteCheck(List.of(), 0, Optional.empty());

  SiteDeploys() {
    String ingress = "{\"Name\":\"ingress\",\"Ingress\":true}";
    shop.world.submit(
        NetworkCommands.create(EngineJson.api().fromJson(ingress, NetworkSpec.class)));
    setUpHttps(HTTPS);
  }

  void setUpHttps(String yaml) {
    shop.submit(shop.command("https", shop.request(yaml)));
  }

  static Answer http(int status) {
    return answer(Kind.HTTP, status);
  }

  static Answer answer(Kind kind, int status) {
    return new Answer(kind, status, Instant.EPOCH, 3, Optional.empty());
  }

  static String labelled(String... labels) {
    return DECLARED.replace("labels:", "labels:\n        " + String.join("\n        ", labels));
  }

  static String release(String file, int number) {
    return file.replace("web:1", "web:" + number);
  }

  void listenOn(int... ports) {
    List<Listener> all =
        IntStream.of(ports).mapToObj(port -> new Listener("0.0.0.0", port)).toList();
    for (var task : shop.world.running("shop_web")) {
      var status =
          task.status()
              .withContainerStatus(new ContainerStatus("c", 7, 0))
              .withListeners(Optional.of(all));
      shop.world.change(draft -> draft.put(task.withStatus(status)));
    }
  }

  void watch(int seconds) {
    for (int i = 0; i < seconds; i++, now += 1_000) {
      tracker.update(shop.world.state(), now);
      tracker.due(now).forEach(this::record);
    }
  }

  Outcome deploy(String yaml, Answer next) {
    return deploy(yaml, _ -> next);
  }

  /** Returns the outcome of the first site. The proxy answers by the seconds since the rollout. */
  Outcome deploy(String yaml, LongFunction<Answer> proxy) {
    return follow(rollOut(yaml), proxy);
  }

  SiteCheck.Request rollOut(String yaml) {
    askBefore();
    boolean changed = !shop.deploy(yaml).changes().isEmpty();
    shop.converge();
    return new SiteCheck.Request(shop.stack().newestNumber(), "c" + checks++, changed, List.of());
  }

  void ask(SiteCheck.Request request) {
    tracker.update(shop.world.state(), now);
    for (long revision : tracker.replacedWhileDown("shop")) {
      store(new SiteVerdict("shop", revision, Rollout.FAILED));
    }
    tracker.update(shop.world.state(), now);
    tracker.due("shop", request, now).forEach(this::record);
    last = tracker.check("shop", request, now);
    watch(1);
  }

  void record(SiteTracker.Probe probe) {
    tracker.record(probe, now, probe.visit().run(this::respond));
  }

  Visit.Response respond(Visit.Page page, int port, List<String> cookies) {
    if (page.path().equals(Visit.PING)) {
      return new Visit.Response(ping, Map.of("content-length", List.of("2")), Optional.empty());
    }
    String address = page.host() + page.path();
    requested.add(address);
    if (!redirects.containsKey(address) || cookies.contains("seen=1")) {
      return new Visit.Response(
          fixed.getOrDefault(page.host(), answer), Map.of(), Optional.empty());
    }
    String cookie = address.endsWith("/cookie") ? "seen=1; Path=/" : "other=1";
    return new Visit.Response(
        http(302),
        Map.of("set-cookie", List.of(cookie)),
        Locations.resolve(page, redirects.get(address)));
  }

  void askBefore() {
    tracker.update(shop.world.state(), ++now);
    tracker.dueBefore("shop", now).forEach(this::record);
    assertThat(tracker.lacksAnswers("shop", now)).isFalse();
    now++;
  }

  void store(SiteVerdict verdict) {
    shop.world.change(draft -> verdict.decide(draft, shop.world.now()));
  }

  /** The user presses Ctrl-C, or the CI job is cancelled, while the site answers 502. */
  void interrupt(String yaml) {
    SiteCheck.Request request = rollOut(yaml);
    answer = http(502);
    for (int second = 0; second < 15; second++) {
      ask(request);
    }
    assertThat(last.with(Outcome.PENDING)).isNotEmpty();
  }

  Outcome follow(SiteCheck.Request request, LongFunction<Answer> proxy) {
    for (took = 0; ; took++) {
      assertThat(took).isLessThan(1_000);
      answer = proxy.apply(took);
      ask(request);
      if (last.with(Outcome.PENDING).isEmpty()) {
        SiteVerdict.of(shop.stack().newest().orElseThrow(), request, last).ifPresent(this::store);
        return last.sites().isEmpty() ? Outcome.PASSED : last.sites().getFirst().outcome();
      }
    }
  }

  String cause() {
    return last.sites().getFirst().site().cause().orElse("");
  }

  SiteCheck.Request start(String service) {
    return new SiteCheck.Request(
        shop.stack().newestNumber(), "c" + checks++, false, List.of(service));
  }
}
