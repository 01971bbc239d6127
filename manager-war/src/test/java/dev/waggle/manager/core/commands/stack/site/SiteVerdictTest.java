package dev.waggle.manager.core.commands.stack.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.reading.site.Answer;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.reading.site.SiteMetrics;
import dev.waggle.manager.core.reading.site.SiteTracker;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.site.SiteStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deploy fails exactly when visitors are worse off, on real days and for real applications. */
class SiteVerdictTest extends SiteDeploys {
  private static final String ROUTER = "traefik.http.routers.waggle-shop_web-1.";
  private static final String PASSWORD = "traefik.http.middlewares.login.basicauth.users: a:b";

  /** The CI job is cancelled or times out during the rollout, which then ends by itself. */
  private void rollOutUnwatched(String yaml, Answer next) {
    rollOut(yaml);
    answer = next;
    watch(120);
  }

  @Test
  void a_repeated_job_answers_for_a_release_that_nobody_has_checked() {
    deploy(DECLARED, http(200));
    rollOutUnwatched(release(DECLARED, 2), http(500));

    assertThat(deploy(release(DECLARED, 2), http(500))).isEqualTo(Outcome.FAILED);
  }

  @Test
  void a_release_that_nobody_has_checked_excuses_no_later_one() {
    deploy(DECLARED, http(200));
    rollOutUnwatched(release(DECLARED, 2), http(500));

    assertThat(deploy(release(DECLARED, 3), http(500))).isEqualTo(Outcome.FAILED);
  }

  @Test
  void a_broken_release_that_nobody_has_checked_is_no_target_of_a_rollback() {
    deploy(DECLARED, http(200));
    rollOutUnwatched(release(DECLARED, 2), http(500));
    rollOutUnwatched(release(DECLARED, 2).replace("db:1", "db:2"), http(500));

    assertThat(deploy(release(DECLARED, 2).replace("db:1", "db:3"), http(500)))
        .isEqualTo(Outcome.FAILED);
    assertThat(shop.rollBack().target()).contains(1L);
  }

  @Test
  void the_watch_proves_a_release_that_nobody_has_checked() {
    deploy(DECLARED, http(200));
    rollOutUnwatched(release(DECLARED, 2), http(200));
    answer = http(503);
    rollOutUnwatched(release(DECLARED, 3), http(503));

    assertThat(deploy(release(DECLARED, 4), http(503))).isEqualTo(Outcome.WARNING);
    assertThat(shop.history()).allMatch(row -> row.endsWith("converged"));
  }

  @Test
  void a_new_leader_does_not_blame_a_release_for_maintenance_that_it_saw_late() {
    deploy(DECLARED, http(200));
    watch(120);
    shop.rollOut(release(DECLARED, 2)); // another manager leads
    answer = http(503);
    watch(60);

    assertThat(deploy(release(DECLARED, 3), http(503))).isEqualTo(Outcome.WARNING);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_release_that_nobody_has_checked_is_not_good_for_a_new_leader(boolean hasRestarted) {
    deploy(DECLARED, http(200));
    watch(120);
    shop.rollOut(release(DECLARED, 2)); // another manager leads
    if (hasRestarted) {
      tracker = new SiteTracker();
    }
    answer = http(500);
    watch(60);
    assertThat(deploy(release(DECLARED, 3), http(500))).isEqualTo(Outcome.FAILED);
    assertThat(shop.rollBack().target()).contains(1L);
  }

  @Test
  void a_restarted_manager_does_not_blame_an_old_release() {
    deploy(DECLARED, http(200));
    deploy(release(DECLARED, 2), http(200));
    shop.world.pass(3_600);
    shop.world.deploy(shop.world.stored("shop_db").spec().withReplicas(2));
    tracker = new SiteTracker();
    answer = http(500);
    watch(60);
    assertThat(deploy(release(DECLARED, 3), http(500))).isEqualTo(Outcome.WARNING);
  }

  /** A web server before an application, without depends_on. */
  @ParameterizedTest
  @ValueSource(ints = {502, 404})
  void any_site_that_was_well_fails_the_release(int status) {
    deploy(PLAIN, http(200));
    assertThat(deploy(PLAIN.replace("db:1", "db:2"), second -> http(second < 40 ? status : 200)))
        .isEqualTo(Outcome.PASSED);
    for (String image : List.of("db:3", "db:3", "db:4")) {
      assertThat(deploy(PLAIN.replace("db:1", image), http(status))).isEqualTo(Outcome.FAILED);
    }
    assertThat(shop.rollBack().target()).contains(2L);
  }

  @Test
  void the_advice_for_a_page_that_is_rightly_gone_works() {
    deploy(DECLARED, http(200));
    assertThat(deploy(release(DECLARED, 2), http(404))).isEqualTo(Outcome.FAILED);
    assertThat(cause()).contains("check: /health");
    assertThat(deploy(release(labelled("dev.waggle.site.check: /health"), 2), http(200)))
        .isEqualTo(Outcome.PASSED);
  }

  @Test
  void a_middleware_that_another_service_renames_fails_the_site_that_uses_it() {
    String file =
        labelled(ROUTER + "middlewares: zip")
            .replace(
                "services:\n",
                WIKI.replace(
                    "labels:", "labels:\n        traefik.http.middlewares.zip.compress: 'true'"));
    fixed.put("wiki.test", http(200));
    deploy(file, http(200));
    assertThat(
            deploy(
                file.replace(".zip.", ".gzip."),
                second -> second < 7 ? http(200) : answer(Kind.NO_ROUTE, 404)))
        .isEqualTo(Outcome.FAILED);
  }

  @Test
  void a_changed_service_that_nothing_checks_is_named() {
    String file =
        DECLARED
            .replace("image: web:1", "image: web:1\n    depends_on: [db]")
            .replace(
                "services:\n",
                "services:\n  worker: {image: 'w:1'}\n  mail: {image: m, healthcheck: {test: 'true'}}\n");
    deploy(file, http(200));
    assertThat(last.unchecked()).contains(List.of("shop_worker"));
    deploy(release(file, 2), http(200));
    assertThat(last.unchecked()).isEmpty();
  }

  @Test
  void a_release_that_switches_maintenance_on_is_told_the_right_order() {
    deploy(DECLARED, http(200));

    assertThat(deploy(release(DECLARED, 2), http(503))).isEqualTo(Outcome.FAILED);
    assertThat(cause()).endsWith("switch it on before the deploy");
  }

  @Test
  void an_added_name_may_answer_400() {
    deploy(DECLARED, http(200));
    fixed.put("ws.test", http(400));
    deploy(DECLARED.replace("Host(`shop.test`)", "Host(`shop.test`) || Host(`ws.test`)"), answer);

    assertThat(tracker.statuses()).extracting(SiteStatus::state).containsOnly(SiteStatus.State.UP);
  }

  @Test
  void a_router_that_only_redirects_needs_no_listener() {
    String file =
        labelled(
            ROUTER + "middlewares: Www@swarm",
            "traefik.http.middlewares.www.redirectregex.regex: .*");
    SiteCheck.Request request = rollOut(file);
    listenOn(80);

    assertThat(follow(request, _ -> http(301))).isEqualTo(Outcome.WARNING);
    assertThat(cause()).startsWith("the middleware www answers");
  }

  @Test
  void a_restarted_manager_lets_a_site_that_answers_400_go_back() {
    deploy(DECLARED, http(400));
    deploy(release(DECLARED, 2), http(502));
    tracker = new SiteTracker();

    assertThat(deploy(DECLARED, http(400))).isEqualTo(Outcome.WARNING);
    assertThat(tracker.statuses().getFirst().state()).isEqualTo(SiteStatus.State.UP);
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 400})
  void a_release_that_ends_maintenance_with_an_error_fails(int status) {
    deploy(DECLARED, http(200));
    answer = http(503);

    assertThat(deploy(release(DECLARED, 2), http(status))).isEqualTo(Outcome.FAILED);
  }

  @Test
  void maintenance_excuses_after_a_failed_revision_that_left_the_site_alone() {
    deploy(DECLARED, http(200));
    askBefore();
    shop.deploy(
        DECLARED.replace("\"db:1\"", "\"db:1\", deploy: {placement: {constraints: [node.id==x]}}"));
    shop.world.pass(60);
    watch(60);
    assertThat(shop.stack().newest().orElseThrow().isGood()).isFalse();
    answer = http(503);

    assertThat(deploy(release(DECLARED, 2), http(503))).isEqualTo(Outcome.WARNING);
  }

  @Test
  void a_name_that_is_added_in_maintenance_fails_nothing() {
    deploy(DECLARED, http(200));
    answer = http(503);

    deploy(DECLARED.replace("Host(`shop.test`)", "Host(`shop.test`) || Host(`w.test`)"), answer);
    assertThat(last.with(Outcome.FAILED)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_release_may_switch_a_maintenance_page_on(boolean hasRestarted) {
    String page =
        WIKI.replace("Host(`wiki.test`)", "Host(`shop.test`) && PathPrefix(`/`)")
            .replace("deploy:", "deploy:\n      replicas: 0");
    String file = DECLARED.replace("services:\n", page);
    deploy(file, http(200));
    deploy(release(file, 2), http(200));
    if (hasRestarted) {
      tracker = new SiteTracker();
    }
    watch(60);

    deploy(release(file, 2).replace("replicas: 0", "replicas: 1"), http(503));
    assertThat(last.with(Outcome.FAILED)).isEmpty();
  }

  @Test
  void a_renamed_service_is_compared_with_the_site_that_it_takes_over() {
    deploy(PLAIN, http(200));
    askBefore();
    String renamed = PLAIN.replace("  web:\n", "  app:\n");
    shop.deploy(shop.request(renamed).withPrune(true));
    shop.converge();

    Outcome outcome = follow(new SiteCheck.Request(2, "c", true, List.of()), _ -> http(502));
    assertThat(last.sites()).hasSize(1);
    assertThat(outcome).isEqualTo(Outcome.FAILED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_web_server_s_health_check_does_not_hurry_the_application(boolean hasHealthCheck) {
    String check = hasHealthCheck ? "\n    healthcheck: {test: pidof nginx}" : "";
    String file =
        PLAIN
            .replace("image: web:1", "image: web:1\n    depends_on: [app]" + check)
            .replace("services:\n", "services:\n  app: {image: 'app:1'}\n");
    deploy(file, http(200));

    assertThat(deploy(file.replace("app:1", "app:2"), second -> http(second < 35 ? 502 : 200)))
        .isEqualTo(Outcome.PASSED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"login", "secure,login"})
  void a_wrong_port_behind_a_password_fails_beside_a_redirect(String middlewares) {
    String file =
        labelled(
            ROUTER + "middlewares: " + middlewares,
            PASSWORD,
            "traefik.http.middlewares.secure.redirectscheme.scheme: https");
    deploy(file, http(401));
    SiteCheck.Request request = rollOut(release(file, 2));
    listenOn(80);

    assertThat(follow(request, _ -> http(401))).isEqualTo(Outcome.FAILED);
  }

  /** The alert takes the average of the managers, so one without a proxy must be outvoted. */
  @Test
  void a_site_behind_a_password_has_a_sample_while_it_is_well() {
    SiteCheck.Request request = rollOut(labelled(ROUTER + "middlewares: login", PASSWORD));
    listenOn(8000);
    assertThat(follow(request, _ -> http(401))).isEqualTo(Outcome.PASSED);

    assertThat(SiteMetrics.of(tracker.statuses()).getFirst().samples()).isNotEmpty();
  }

  /** An application below a path forgets that path in the redirect to its login. */
  @Test
  void a_redirect_to_a_path_without_a_route_fails() {
    String file = DECLARED.replace("Host(`shop.test`)", "Host(`shop.test`) && PathPrefix(`/app`)");
    deploy(file, http(200));
    SiteCheck.Request request = rollOut(release(file, 2));
    redirects.put("shop.test/app", "/login");

    assertThat(follow(request, _ -> answer(Kind.NO_ROUTE, 404))).isEqualTo(Outcome.FAILED);
    assertThat(cause()).startsWith("shop_web redirects to a path that has no route");

    // A proxy in front may serve another name, and a router of another provider the same one.
    redirects.put("shop.test/app", "https://elsewhere.test/login");
    assertThat(deploy(release(file, 3), answer)).isEqualTo(Outcome.PASSED);
    redirects.put("shop.test/app", "/login");
    assertThat(deploy(release(file, 4), http(500))).isEqualTo(Outcome.PASSED);
  }

  @Test
  void one_lost_request_at_the_end_does_not_undo_a_minute_of_errors() {
    deploy(DECLARED, http(200));

    assertThat(
            deploy(
                release(DECLARED, 2),
                second -> second == 59 || second == 60 ? answer(Kind.NO_PROXY, 0) : http(500)))
        .isEqualTo(Outcome.FAILED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_slow_start_does_not_fail_a_site_that_cannot_be_checked(boolean isLost) {
    setUpHttps(HTTPS.replace("no-route", "acme-ping"));
    deploy(DECLARED, http(200));
    SiteCheck.Request request = rollOut(release(DECLARED, 2));

    Outcome outcome =
        follow(
            request,
            second -> {
              listenOn(second < 15 ? 80 : 8000);
              if (isLost) {
                return answer(Kind.NO_PROXY, 0);
              }
              return second < 15 ? http(502) : answer(Kind.BARE_404, 404);
            });
    assertThat(outcome).isEqualTo(Outcome.WARNING);
  }

  /** A WebSocket server answers 400 to each plain request. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_site_that_has_always_answered_400_stays_up_after_a_failure(boolean hasRestarted) {
    deploy(DECLARED, http(400));
    assertThat(deploy(release(DECLARED, 2), http(502))).isEqualTo(Outcome.FAILED);
    assertThat(deploy(DECLARED, http(400))).isEqualTo(Outcome.PASSED);
    if (hasRestarted) {
      tracker = new SiteTracker();
    }
    watch(60);
    deploy(release(DECLARED, 3), http(400));
    deploy(release(DECLARED, 4), http(400));

    assertThat(tracker.statuses().getFirst().state()).isEqualTo(SiteStatus.State.UP);
  }

  @Test
  void a_check_of_the_image_counts_and_one_that_is_disabled_is_not_missed() {
    String file =
        DECLARED.replace(
            "services:\n",
            "services:\n  worker: {image: 'w:1'}\n  mail: {image: m, healthcheck: {disable: true}}\n");
    deploy(file, http(200));
    assertThat(last.unchecked().orElseThrow()).contains("shop_worker").doesNotContain("shop_mail");
    SiteCheck.Request request = rollOut(file.replace("w:1", "w:2"));
    shop.world.reportContainers(shop.world.running("shop_worker"), own -> own.withChecked(true));
    follow(request, _ -> http(200));
    assertThat(last.unchecked()).isEmpty();
  }
}
