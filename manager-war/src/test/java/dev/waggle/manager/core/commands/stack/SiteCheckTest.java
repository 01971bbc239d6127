package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.manager.core.reading.site.Answer;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.reading.site.SiteBoard;
import dev.waggle.manager.core.reading.site.SiteMetrics;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.model.spec.network.NetworkSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Deploys, and a manager's board whose requests a scripted proxy answers. */
class SiteCheckTest {
  private static final String HTTPS =
      """
      services:
        proxy: {image: "traefik:v3", ports: ["80:80", "443:443"], networks: [web]}
        certs:
          image: lego
          deploy: {labels: {traefik.http.routers.no-route.rule: "Header(`Waggle-Check`, `1`)"}}
      networks: {web: {name: web}}
      """;

  private static final String PLAIN =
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

  private static final String DECLARED = PLAIN.replace(".shop.", ".waggle-shop_web-1.");

  private final Shop shop = new Shop();
  private SiteBoard board = new SiteBoard();
  private long now;
  private long took;
  private int checks;
  private Answer answer = http(200);
  private SiteCheck last = new SiteCheck(List.of(), 0);

  SiteCheckTest() {
    String ingress = "{\"Name\":\"ingress\",\"Ingress\":true}";
    shop.world.submit(
        NetworkCommands.create(EngineJson.api().fromJson(ingress, NetworkSpec.class)));
    setUpHttps(HTTPS);
  }

  private void setUpHttps(String yaml) {
    shop.submit(shop.command("https", shop.request(yaml)));
  }

  private static Answer http(int status) {
    return answer(Kind.HTTP, status);
  }

  private static Answer answer(Kind kind, int status) {
    return new Answer(kind, status, Instant.EPOCH, 3, Optional.empty());
  }

  private void watch(int seconds) {
    for (int i = 0; i < seconds; i++, now += 1_000) {
      board.update(shop.world.state(), now);
      board.due(now).forEach(probe -> board.record(probe, now, answer));
    }
  }

  private Outcome deploy(String yaml, Answer next) {
    return deploy(yaml, second -> next);
  }

  /** Returns the outcome of the only site. The proxy answers by the seconds since the rollout. */
  private Outcome deploy(String yaml, LongFunction<Answer> proxy) {
    boolean changed = !shop.deploy(yaml).changes().isEmpty();
    shop.converge();
    var request = new SiteCheck.Request(shop.stack().newestNumber(), "c" + checks++, changed);
    for (took = 0; ; took++) {
      assertThat(took).isLessThan(200);
      answer = proxy.apply(took);
      board.update(shop.world.state(), now);
      board.due("shop", request, now).forEach(probe -> board.record(probe, now, answer));
      last = board.check("shop", request, now);
      watch(1);
      if (last.with(Outcome.PENDING).isEmpty()) {
        SiteVerdict.of(shop.stack().newest().orElseThrow(), last)
            .ifPresent(
                verdict -> shop.world.change(draft -> verdict.decide(draft, shop.world.now())));
        return last.sites().isEmpty() ? Outcome.PASSED : last.sites().get(0).outcome();
      }
    }
  }

  private String cause() {
    return last.sites().get(0).site().cause().orElse("");
  }

  @Test
  void a_declared_site_that_fails_is_no_target_of_a_rollback() {
    assertThat(deploy(DECLARED, http(200))).isEqualTo(Outcome.PASSED);
    assertThat(deploy(DECLARED.replace("web:1", "web:2"), http(500))).isEqualTo(Outcome.FAILED);
    assertThat(cause()).contains("docker service logs shop_web");
    shop.converge();
    // Only db changes, but web is still that of the failed revision.
    assertThat(deploy(DECLARED.replace(":1", ":2"), http(500))).isEqualTo(Outcome.FAILED);

    assertThat(shop.history())
        .containsExactly("3 deploy failed", "2 deploy failed", "1 deploy converged");
    assertThat(shop.rollBack().target()).contains(1L);
  }

  @Test
  void scaling_does_not_make_a_failed_revision_a_target() {
    deploy(DECLARED, http(200));
    deploy(DECLARED.replace("8000", "80"), http(502));
    shop.world.deploy(shop.world.stored("shop_web").spec().withReplicas(2));
    shop.converge();
    shop.rollOut(DECLARED.replace("8000", "81"));

    assertThat(shop.rollBack().target()).contains(1L);
  }

  @Test
  void the_same_files_fail_again_until_the_site_answers() {
    deploy(PLAIN, http(200));
    String wrong = PLAIN.replace("8000", "8080");
    assertThat(deploy(wrong, http(502))).isEqualTo(Outcome.FAILED);
    assertThat(cause()).contains("does not answer on port 8080");
    board = new SiteBoard(); // the manager restarts
    assertThat(deploy(wrong, http(502))).isEqualTo(Outcome.FAILED);

    assertThat(deploy(wrong, http(200))).isEqualTo(Outcome.PASSED);
    assertThat(shop.history()).containsExactly("2 deploy converged", "1 deploy converged");
  }

  @Test
  void an_answer_by_the_old_labels_does_not_pass() {
    deploy(PLAIN, http(200));

    String misspelt = PLAIN.replace("routers.", "router.");
    assertThat(deploy(misspelt, second -> second < 7 ? http(200) : answer(Kind.NO_ROUTE, 404)))
        .isEqualTo(Outcome.FAILED);
    assertThat(cause()).contains("traefik.http.router.shop.rule is misspelt");
  }

  @Test
  void a_forgotten_network_fails_a_site_that_answered() {
    deploy(PLAIN, http(200));

    assertThat(deploy(PLAIN.replace("[web]", "[default]"), http(504))).isEqualTo(Outcome.FAILED);
    assertThat(cause()).isEqualTo("add shop_web to the network web");
  }

  @Test
  void other_failures_only_warn() {
    assertThat(deploy(PLAIN, http(502))).as("never answered").isEqualTo(Outcome.WARNING);
    assertThat(deploy(PLAIN.replace("8000", "81"), http(502))).isEqualTo(Outcome.WARNING);
    deploy(PLAIN, http(200));
    assertThat(deploy(PLAIN.replace("web:1", "web:2"), http(502)))
        .as("same labels")
        .isEqualTo(Outcome.WARNING);
    deploy(PLAIN, http(200));
    assertThat(deploy(PLAIN.replace("8000", "81"), http(500))).isEqualTo(Outcome.WARNING);
    assertThat(deploy(DECLARED, answer(Kind.TIMEOUT, 0))).isEqualTo(Outcome.WARNING);
    assertThat(deploy(DECLARED, http(500))).as("no change").isEqualTo(Outcome.WARNING);
    assertThat(deploy(DECLARED.replace("db:1", "db:2"), http(500))).isEqualTo(Outcome.WARNING);
    assertThat(took).isLessThan(10);

    assertThat(shop.history()).allMatch(row -> row.endsWith("converged"));
  }

  @Test
  void a_slow_start_passes_and_the_same_labels_cost_no_wait() {
    assertThat(deploy(DECLARED, second -> http(second < 55 ? 502 : 302))).isEqualTo(Outcome.PASSED);
    assertThat(deploy(DECLARED.replace("web:1", "web:2"), http(404))).isEqualTo(Outcome.PASSED);
    assertThat(took).isZero();

    String patient = DECLARED.replace("labels:", "labels:\n        dev.waggle.site.grace: 3m");
    assertThat(deploy(patient, second -> http(second < 170 ? 502 : 200))).isEqualTo(Outcome.PASSED);
  }

  @Test
  void a_bare_404_is_the_application_s_only_if_the_recipe_marks_missing_routes() {
    assertThat(deploy(DECLARED, answer(Kind.BARE_404, 404))).isEqualTo(Outcome.PASSED);

    setUpHttps(HTTPS.replace("no-route", "acme-ping"));
    assertThat(deploy(DECLARED.replace("web:1", "web:2"), answer(Kind.BARE_404, 404)))
        .isEqualTo(Outcome.WARNING);
    assertThat(cause()).contains("run https/setup again");
  }

  @Test
  void some_sites_are_not_asked() {
    String ownProxy = PLAIN.replace("[web]", "[default]").replace("db:1", "traefik:v2");
    String optedOut = DECLARED.replace("labels:", "labels:\n        dev.waggle.site.check: 'off'");
    for (String yaml :
        List.of(ownProxy, optedOut, DECLARED.replace("replicas: 1", "replicas: 0"))) {
      deploy(yaml, http(502));
      assertThat(last.sites()).as(yaml).isEmpty();
    }
    assertThat(board.statuses()).extracting(SiteStatus::answer).containsExactly("no replicas");
    assertThat(SiteMetrics.of(board.statuses())).allMatch(metric -> metric.samples().isEmpty());
  }

  @Test
  void the_board_keeps_asking_but_reports_no_failure_while_labels_load() {
    shop.rollOut(DECLARED);
    answer = answer(Kind.NO_ROUTE, 404);
    watch(10);
    assertThat(board.statuses().get(0).state()).isEqualTo(SiteStatus.State.UNKNOWN);
    answer = http(200);
    watch(1);
    assertThat(board.statuses().get(0).state()).isEqualTo(SiteStatus.State.UP);

    answer = http(503);
    watch(31);
    assertThat(board.statuses().get(0).state()).isEqualTo(SiteStatus.State.DOWN);
    assertThat(SiteMetrics.of(board.statuses()).get(0).samples())
        .extracting(Metric.Sample::value)
        .containsExactly(0.0);
  }
}
