package dev.waggle.manager.core.commands.stack.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.stack.StackSwitch;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.manager.core.reading.site.Answer;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.reading.site.SiteMetrics;
import dev.waggle.manager.core.reading.site.SiteTracker;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.model.site.SiteStatus.State;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A release is compared with how its site was before. */
class SiteComparisonTest extends SiteDeploys {
  private static final String ROUTER = "traefik.http.routers.waggle-shop_web-1.";

  private static final String LOCKED =
      labelled(
          ROUTER + "middlewares: login", "traefik.http.middlewares.login.basicauth.users: a:b");

  private static final String PAUSE =
      WIKI.replace("Host(`wiki.test`)", "Host(`shop.test`) && PathPrefix(`/`)");

  private static Answer parse(String text) {
    return text.matches("\\d+") ? http(Integer.parseInt(text)) : answer(Kind.valueOf(text), 0);
  }

  private SiteStatus listed() {
    return tracker.statuses().getFirst();
  }

  /** Deploys a release whose tasks listen on this port. */
  private Outcome deployListening(String yaml, int port, Answer next) {
    SiteCheck.Request request = rollOut(yaml);
    listenOn(port);
    return follow(request, _ -> next);
  }

  private void send(StackSwitch verb, String service) {
    askBefore();
    tracker.beginRestart("shop");
    shop.world.submit(verb.command("shop", new ServiceNames(List.of(service))));
    shop.world.pass(20);
  }

  /** The earlier answer begins a moment before the deploy, between two regular requests. */
  @ParameterizedTest
  @CsvSource({
    "200, 302, PASSED, UP",
    "200, 404, FAILED, DOWN",
    "503, 404, FAILED, DOWN",
    "500, 404, WARNING, DOWN",
    "200, 401, WARNING, UP",
    "200, 400, FAILED, DOWN",
    "200, 500, FAILED, DOWN",
    "200, TIMEOUT, FAILED, DOWN",
    "200, NO_ROUTE, FAILED, DOWN",
    "200, NO_PROXY, WARNING, DOWN",
    "404, 404, PASSED, UP",
    "404, 400, WARNING, UP",
    "404, 500, FAILED, DOWN",
    "400, 400, WARNING, DOWN",
    "400, 500, FAILED, DOWN",
    "503, 503, WARNING, DOWN",
    "503, 200, PASSED, UP",
    "503, 502, FAILED, DOWN",
    "503, TIMEOUT, FAILED, DOWN",
    "TIMEOUT, TIMEOUT, WARNING, DOWN",
    "NO_PROXY, 500, FAILED, DOWN"
  })
  void a_release_fails_if_its_site_is_worse(
      String before, String after, Outcome outcome, State state) {
    for (String file : List.of(PLAIN, DECLARED)) {
      deploy(file, http(200));
      answer = parse(before);

      assertThat(deploy(release(file, 2), parse(after))).as(file).isEqualTo(outcome);
      assertThat(listed().state()).isEqualTo(state);
      assertThat(shop.stack().newest().orElseThrow().isGood()).isEqualTo(outcome != Outcome.FAILED);
      assertThat(cause().isEmpty()).isEqualTo(outcome == Outcome.PASSED);
      if (outcome == Outcome.FAILED) {
        assertThat(deploy(release(file, 2), parse(after))).as("again").isEqualTo(outcome);
        assertThat(deploy(release(file, 3), parse(after))).as("the next").isEqualTo(outcome);
        tracker = new SiteTracker(); // the manager restarts
        assertThat(deploy(release(file, 3), parse(after))).as("forgotten").isEqualTo(outcome);
      }
    }
  }

  @Test
  void maintenance_excuses_only_while_it_is_on() {
    deploy(DECLARED, http(200));
    answer = http(503);
    assertThat(deploy(release(DECLARED, 2), second -> http(second < 20 ? 502 : 503)))
        .isEqualTo(Outcome.WARNING);
    assertThat(cause()).startsWith("it was as bad before (503)");
    assertThat(deploy(release(DECLARED, 3), http(503))).isEqualTo(Outcome.WARNING);
    assertThat(took).isLessThan(10);
    assertThat(shop.history()).allMatch(row -> row.endsWith("converged"));

    answer = http(200);
    assertThat(deploy(release(DECLARED, 4), http(503))).isEqualTo(Outcome.FAILED);
  }

  @Test
  void the_way_back_from_a_failure_in_maintenance_warns_only_of_the_same_answer() {
    deploy(DECLARED, http(200));
    answer = http(503);
    assertThat(deploy(release(DECLARED, 2), http(502))).isEqualTo(Outcome.FAILED);
    assertThat(deploy(release(DECLARED, 3), http(500))).isEqualTo(Outcome.FAILED);
    assertThat(deploy(DECLARED, http(503))).isEqualTo(Outcome.WARNING);
  }

  @Test
  void an_answer_that_comes_after_the_write_excuses_nothing() {
    deploy(DECLARED, http(200));
    long sent = ++now;
    SiteTracker.Probe slow = tracker.dueBefore("shop", sent).getFirst();
    assertThat(tracker.lacksAnswers("shop", sent)).isTrue();
    shop.rollOut(release(DECLARED, 2));
    tracker.update(shop.world.state(), ++now);
    tracker.record(slow, sent, http(502));

    assertThat(follow(new SiteCheck.Request(2, "c", true, List.of()), _ -> http(502)))
        .isEqualTo(Outcome.FAILED);
  }

  @ParameterizedTest
  @CsvSource({"shop_web", "shop_db"})
  void a_stopped_service_excuses_nothing(String service) {
    String file = DECLARED.replace("image: web:1", "image: web:1\n    depends_on: [db]");
    deploy(file, http(200));
    send(StackSwitch.STOP, service);
    answer = http(503);
    watch(40);

    send(StackSwitch.START, service);
    assertThat(follow(start(service), _ -> http(503))).isEqualTo(Outcome.FAILED);
  }

  @ParameterizedTest
  @CsvSource({"shop_web, 503, WARNING", "shop_db, 503, WARNING", "shop_web, 500, FAILED"})
  void maintenance_from_before_a_stop_still_counts(String service, int status, Outcome outcome) {
    String file = DECLARED.replace("image: web:1", "image: web:1\n    depends_on: [db]");
    deploy(file, http(200));
    answer = http(status);
    send(StackSwitch.STOP, service);
    answer = http(502);
    watch(40);

    assertThat(deploy(release(file, 2), http(status))).isEqualTo(outcome);
  }

  @Test
  void a_restart_in_maintenance_warns_and_one_that_breaks_the_site_fails_again() {
    deploy(DECLARED, http(200));
    answer = http(503);
    send(StackSwitch.RESTART, "shop_web");
    assertThat(follow(start("shop_web"), _ -> http(503))).isEqualTo(Outcome.WARNING);

    answer = http(200);
    for (int run = 0; run < 2; run++) {
      send(StackSwitch.RESTART, "shop_web");
      assertThat(follow(start("shop_web"), _ -> http(500))).isEqualTo(Outcome.FAILED);
    }
  }

  @Test
  void a_new_site_that_forbids_every_visitor_warns_once() {
    assertThat(deploy(DECLARED, http(403))).isEqualTo(Outcome.WARNING);
    assertThat(cause()).contains("allowed hosts", "If 403 is right here");
    assertThat(deploy(release(DECLARED, 2), http(403))).isEqualTo(Outcome.PASSED);
  }

  @Test
  void a_400_fails_only_under_all_names_also_if_they_are_new() {
    deploy(DECLARED, http(200));
    assertThat(deploy(DECLARED.replace("shop.test", "new.test"), http(400)))
        .isEqualTo(Outcome.FAILED);
    assertThat(cause()).contains("allowed hosts");

    String both = DECLARED.replace("Host(`shop.test`)", "Host(`a.test`) || Host(`shop.test`)");
    deploy(both, http(200));
    fixed.put("shop.test", http(200));
    assertThat(deploy(release(both, 2), http(400))).isEqualTo(Outcome.WARNING);
    assertThat(SiteMetrics.of(tracker.statuses()).getFirst().samples())
        .extracting(Metric.Sample::value)
        .containsExactly(0.0, 1.0);
  }

  @Test
  void a_site_that_has_always_answered_400_is_up() {
    assertThat(deploy(DECLARED, http(400))).isEqualTo(Outcome.WARNING);
    assertThat(deploy(release(DECLARED, 2), http(400))).isEqualTo(Outcome.PASSED);
    assertThat(listed().state()).isEqualTo(State.UP);
  }

  @ParameterizedTest
  @CsvSource({
    "https://shop.test/, FAILED, redirect loop",
    "http://SHOP.test, FAILED, redirect loop",
    "/a, FAILED, redirect loop",
    "/login, FAILED, 500 after a redirect",
    "https://wiki.test/, PASSED, 302",
    "https://elsewhere.test/, PASSED, 302",
    "https://shop.test:8443/, PASSED, 302",
    "'ht tp://', PASSED, 302"
  })
  void a_redirect_is_followed_within_the_swarm(String to, Outcome outcome, String text) {
    String file = DECLARED.replace("services:\n", WIKI);
    deploy(file, http(200));
    SiteCheck.Request request = rollOut(release(file, 2));
    redirects.putAll(Map.of("shop.test/", to, "shop.test/a", "?b", "shop.test/a?b", "a"));

    assertThat(follow(request, _ -> http(500))).isEqualTo(outcome);
    assertThat(listed().answer()).isEqualTo(text);
    assertThat(requested).noneMatch(address -> address.startsWith("elsewhere"));
  }

  @Test
  void a_redirect_that_ends_with_a_cookie_is_no_loop() {
    redirects.putAll(Map.of("shop.test/", "/cookie", "shop.test/cookie", "/"));

    assertThat(deploy(DECLARED, http(200))).isEqualTo(Outcome.PASSED);
  }

  @Test
  void behind_a_password_the_listener_decides() {
    deploy(DECLARED, http(200));
    assertThat(deployListening(LOCKED, 8000, http(401))).isEqualTo(Outcome.WARNING);
    assertThat(deployListening(release(LOCKED, 2), 8000, http(401))).isEqualTo(Outcome.PASSED);
    assertThat(listed().answer()).isEqualTo("401, not checked");
    assertThat(cause()).isEqualTo("the middleware login answers in place of shop_web");
    assertThat(deploy(release(LOCKED, 3), http(401))).as("older node").isEqualTo(Outcome.WARNING);

    assertThat(deployListening(release(LOCKED, 4), 80, http(401))).isEqualTo(Outcome.FAILED);
    assertThat(cause()).startsWith("shop_web listens on port 80, not on 8000");
    assertThat(listed().state()).isEqualTo(State.DOWN);
    assertThat(deployListening(release(LOCKED, 4), 8000, http(401))).isEqualTo(Outcome.PASSED);
    assertThat(shop.history().getFirst()).endsWith("converged");
  }

  @Test
  void a_wrong_listener_fails_also_in_maintenance_or_if_another_task_answers() {
    deploy(DECLARED, http(200));
    answer = http(503);
    assertThat(deployListening(release(DECLARED, 2), 80, http(503))).isEqualTo(Outcome.FAILED);
    assertThat(deployListening(release(DECLARED, 3), 80, http(200))).isEqualTo(Outcome.FAILED);
  }

  @Test
  void the_application_s_own_401_counts_behind_a_middleware_that_never_answers() {
    deploy(LOCKED.replace("basicauth.users", "headers.framedeny"), http(401));

    assertThat(listed().state()).isEqualTo(State.UP);
  }

  @Test
  void the_page_of_another_service_s_router_proves_nothing() {
    deploy(DECLARED, http(200));
    String paused = DECLARED.replace("services:\n", PAUSE);
    deploy(release(paused, 2), http(503));

    assertThat(last.with(Outcome.FAILED)).isEmpty();
    assertThat(listed().answer()).isEqualTo("503, not checked");
    assertThat(cause()).isEqualTo("a router of shop_wiki answers in place of shop_web");
    assertThat(deployListening(release(paused, 3), 80, http(503))).isEqualTo(Outcome.FAILED);

    String below =
        paused.replace("wiki.rule", "wiki.priority: 1\n        traefik.http.routers.wiki.rule");
    assertThat(deploy(release(below, 4), http(503))).isEqualTo(Outcome.FAILED);
  }

  @Test
  void nor_does_a_page_for_all_but_the_office() {
    deploy(DECLARED, http(200));
    String page = PAUSE.replaceFirst("(?m)(wiki.rule: .*)$", "$1 && !ClientIP(`192.0.2.9`)");
    deploy(release(DECLARED.replace("services:\n", page), 2), http(503));

    assertThat(last.with(Outcome.FAILED)).isEmpty();
    assertThat(listed().answer()).isEqualTo("503, not checked");
  }

  /** Another router gets the site's requests whenever it has no task. */
  @Test
  void a_service_that_keeps_crashing_beside_another_router_holds_no_deploy_up() {
    String file = DECLARED.replace("services:\n", PAUSE);
    deploy(file, http(200));
    SiteCheck.Request request = rollOut(file.replace("db:1", "db:2"));
    LongFunction<Answer> proxy =
        second -> {
          shop.world.pass(1);
          var running = shop.world.running("shop_wiki");
          if (second % 4 == 0 && !running.isEmpty()) {
            shop.world.end(running, TaskState.FAILED);
          }
          return http(200);
        };

    assertThat(follow(request, proxy)).isEqualTo(Outcome.WARNING);
  }

  @Test
  void the_page_of_a_router_that_was_just_removed_does_not_pass_a_release() {
    deploy(DECLARED.replace("services:\n", PAUSE), http(200));
    String ended = DECLARED.replace("services:\n", PAUSE.replace("shop.test", "wiki.test"));

    assertThat(deploy(release(ended, 2), second -> http(second < 7 ? 200 : 500)))
        .isEqualTo(Outcome.FAILED);
  }

  @Test
  void another_program_on_the_port_proves_nothing() {
    ping = http(404);

    assertThat(deploy(DECLARED, http(200))).isEqualTo(Outcome.WARNING);
    assertThat(listed().answer()).isEqualTo("no proxy, not checked");
    assertThat(cause()).startsWith("another program answers on port 443");
  }
}
