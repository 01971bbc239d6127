package dev.waggle.manager.core.commands.stack.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.manager.core.reading.site.Answer;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.reading.site.SiteMetrics;
import dev.waggle.manager.core.reading.site.SiteTracker;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Which sites a command answers for, and how long it waits for them. */
class SiteCheckTest extends SiteDeploys {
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
    tracker = new SiteTracker(); // the manager restarts
    assertThat(deploy(wrong, http(502))).isEqualTo(Outcome.FAILED);

    assertThat(deploy(wrong, http(200))).isEqualTo(Outcome.PASSED);
    assertThat(shop.history()).containsExactly("2 deploy converged", "1 deploy converged");
  }

  @Test
  void a_task_on_a_node_that_is_down_does_not_run() {
    deploy(DECLARED, http(200));
    ClusterState state = shop.world.state();
    Node node =
        shop.world
            .running("shop_web")
            .getFirst()
            .nodeId()
            .flatMap(state.nodes()::get)
            .orElseThrow();
    Draft draft = Clusters.draftOf(state);
    draft.put(node.withStatus(node.status().withState(NodeState.DOWN)));

    assertThat(causeOf502(draft.state())).startsWith("no task runs");
  }

  @Test
  void a_task_that_starts_beside_one_that_listens_casts_no_doubt_on_the_port() {
    deploy(DECLARED.replace("replicas: 1", "replicas: 2"), http(200));
    listenOn(8000);
    Task task = shop.world.running("shop_web").getFirst();
    Draft draft = Clusters.draftOf(shop.world.state());
    draft.put(task.withStatus(task.status().withState(TaskState.STARTING)));

    assertThat(causeOf502(draft.state())).doesNotContain("port");
  }

  private String causeOf502(ClusterState state) {
    answer = http(502);
    for (int second = 0; second < 60; second++, now += 1_000) {
      tracker.update(state, now);
      tracker.due(now).forEach(this::record);
    }
    return tracker.statuses().getFirst().cause().orElseThrow();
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
  void any_misspelt_key_is_named_as_the_cause() {
    deploy(PLAIN, http(200));

    deploy(PLAIN.replace("loadbalancer", "loadbalanser"), answer(Kind.NO_ROUTE, 404));
    assertThat(cause()).endsWith("write traefik.http.services.shop.loadbalancer.server.port");
  }

  @Test
  void the_cause_hides_a_value_that_a_typo_has_put_into_the_key() {
    String typo = "\n        'traefik.http.service.auth.loadbalancer.server.url:anna:hunter2': ''";
    deploy(PLAIN.replace("labels:", "labels:" + typo), answer(Kind.NO_ROUTE, 404));

    assertThat(cause()).contains("traefik.http.services.auth").doesNotContain("hunter2");
  }

  @Test
  void a_forgotten_network_fails_a_site_that_answered() {
    deploy(PLAIN, http(200));

    assertThat(deploy(PLAIN.replace("[web]", "[default]"), http(504))).isEqualTo(Outcome.FAILED);
    assertThat(cause()).isEqualTo("add shop_web to the network web");
  }

  @Test
  void an_entry_point_that_the_proxy_lacks_fails_a_site_that_answered() {
    deploy(PLAIN, http(200));
    String other =
        PLAIN.replace("labels:", "labels:\n        traefik.http.routers.shop.entrypoints: https");

    assertThat(deploy(other, answer(Kind.NO_ROUTE, 404))).isEqualTo(Outcome.FAILED);
    assertThat(cause()).isEqualTo("the proxy has no entry point https: write websecure");

    setUpHttps(HTTPS.replace("ports:", "command: [\"--entryPoints.https.address=:8443\"], ports:"));
    deploy(other, answer(Kind.NO_ROUTE, 404));
    assertThat(last.sites()).isEmpty();

    setUpHttps(HTTPS.replace("ports:", "command: [\"--entryPoints.myApi.address=:8443\"], ports:"));
    deploy(other.replace("entrypoints: https", "entrypoints: myApi"), answer(Kind.NO_ROUTE, 404));
    assertThat(last.sites()).isEmpty();
  }

  @Test
  void a_new_site_with_traefik_s_labels_must_answer() {
    assertThat(deploy(PLAIN, http(502))).isEqualTo(Outcome.FAILED);
    assertThat(deploy(PLAIN.replace("8000", "81"), answer(Kind.NO_ROUTE, 404)))
        .isEqualTo(Outcome.FAILED);
    assertThat(deploy(PLAIN.replace("8000", "82"), http(503))).isEqualTo(Outcome.FAILED);
    assertThat(deploy(PLAIN.replace("8000", "83"), http(404))).isEqualTo(Outcome.PASSED);
  }

  @Test
  void a_new_site_that_may_be_another_proxy_s_only_warns() {
    String entry =
        PLAIN.replace("labels:", "labels:\n        traefik.http.routers.shop.entrypoints: https");
    String both = entry.replace("[web]", "[web, default]");
    for (String yaml :
        List.of(
            entry.replace("[web]", "[default]"),
            both.replace("db:1", "traefik:v2"),
            both.replace("labels:", "labels:\n        traefik.docker.network: shop_default"))) {
      tracker = new SiteTracker(); // or the answer before would excuse it
      assertThat(follow(rollOutUnseen(yaml), _ -> http(502))).as(yaml).isEqualTo(Outcome.WARNING);
    }
  }

  private SiteCheck.Request rollOutUnseen(String yaml) {
    shop.rollOut(yaml);
    return new SiteCheck.Request(shop.stack().newestNumber(), "c" + checks++, true, List.of());
  }

  @Test
  void a_new_router_that_no_request_can_reach_is_not_asked() {
    setUpHttps(HTTPS.replace("ports:", "command: [\"--entryPoints.api.address=:8443\"], ports:"));
    for (String yaml :
        List.of(
            PLAIN.replace("labels:", "labels:\n        traefik.http.routers.shop.entrypoints: api"),
            PLAIN.replace("`)", "`) && Method(`POST`)"),
            PLAIN.replace("`)", "`) && ClientIP(`192.0.2.9`)"))) {
      deploy(yaml, answer(Kind.NO_ROUTE, 404));
      assertThat(last.sites()).as(yaml).isEmpty();
    }
  }

  @Test
  void other_failures_only_warn() {
    deploy(DECLARED, http(200));
    assertThat(deploy(DECLARED, http(500))).as("no change").isEqualTo(Outcome.WARNING);
    assertThat(deploy(DECLARED.replace("db:1", "db:2"), http(500))).isEqualTo(Outcome.WARNING);
    assertThat(took).isLessThan(10);

    assertThat(shop.history()).allMatch(row -> row.endsWith("converged"));
  }

  @Test
  void a_slow_start_passes_and_the_same_labels_cost_no_wait() {
    assertThat(deploy(DECLARED, second -> http(second < 55 ? 502 : 302))).isEqualTo(Outcome.PASSED);
    assertThat(deploy(DECLARED.replace("web:1", "web:2"), http(200))).isEqualTo(Outcome.PASSED);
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
    assertThat(cause()).contains("may be a missing route");
  }

  @Test
  void a_container_with_https_is_told_what_the_proxy_needs() {
    String option = "labels:\n        traefik.http.services.shop.loadbalancer.";
    String https = DECLARED.replace("labels:", option + "server.scheme: https");
    deploy(https, http(500));
    assertThat(cause()).contains("write \"protocol: https\"");
  }

  @Test
  void a_redirect_to_a_name_of_a_wildcard_is_followed() {
    redirects.put("waggle-check.shop.test/", "https://www.shop.test/");

    deploy(DECLARED.replace("`shop.test", "`*.shop.test"), http(200));

    assertThat(requested).contains("www.shop.test/");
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
    assertThat(tracker.statuses()).extracting(SiteStatus::answer).containsExactly("stopped");
    assertThat(SiteMetrics.of(tracker.statuses())).allMatch(metric -> metric.samples().isEmpty());
  }

  @Test
  void the_board_keeps_asking_but_reports_no_failure_while_labels_load() {
    shop.rollOut(DECLARED);
    answer = answer(Kind.NO_ROUTE, 404);
    watch(10);
    assertThat(tracker.statuses().getFirst().state()).isEqualTo(SiteStatus.State.UNKNOWN);
    answer = http(200);
    watch(1);
    assertThat(tracker.statuses().getFirst().state()).isEqualTo(SiteStatus.State.UP);

    answer = http(503);
    watch(31);
    assertThat(tracker.statuses().getFirst().state()).isEqualTo(SiteStatus.State.DOWN);
    assertThat(SiteMetrics.of(tracker.statuses()).getFirst().samples())
        .extracting(Metric.Sample::value)
        .containsExactly(0.0);
  }

  @Test
  void a_rerun_answers_for_a_check_that_was_interrupted() {
    deploy(DECLARED, http(200));
    interrupt(DECLARED.replace("8000", "80"));

    assertThat(deploy(DECLARED.replace("8000", "80"), http(502))).isEqualTo(Outcome.FAILED);
  }

  @Test
  void a_revision_that_is_replaced_while_its_site_fails_is_no_target() {
    deploy(PLAIN, http(200));
    interrupt(PLAIN.replace("8000", "80"));

    assertThat(deploy(PLAIN.replace("8000", "81"), http(502))).isEqualTo(Outcome.FAILED);
    interrupt(PLAIN.replace("8000", "82"));
    assertThat(deploy(PLAIN.replace("web:1", "web:2"), http(200))).isEqualTo(Outcome.PASSED);
    assertThat(shop.rollBack().target()).contains(1L);
  }

  @Test
  void an_interrupted_check_is_forgotten_once_the_site_answers() {
    deploy(DECLARED, http(200));
    String slow = DECLARED.replace("web:1", "web:2");
    interrupt(slow);
    answer = http(200);
    watch(6);

    assertThat(deploy(slow, http(500))).isEqualTo(Outcome.WARNING);
    deploy(slow.replace("db:1", "db:2"), http(200));
    assertThat(shop.rollBack().target()).contains(2L);
  }

  @Test
  void a_left_over_service_fails_no_deploy() {
    shop.noPrune = true;
    deploy(WIKI + "networks: {web: {external: true}}", http(200));
    fixed.put("wiki.test", http(200));
    assertThat(deploy(DECLARED.replace("services:\n", WIKI), http(502))).isEqualTo(Outcome.FAILED);

    assertThat(deploy(WIKI.replace(":1", ":2") + "networks: {web: {external: true}}", http(502)))
        .isEqualTo(Outcome.WARNING);
  }

  @Test
  void another_client_s_change_is_not_blamed_on_the_deploy() {
    deploy(DECLARED, http(200));
    SiteCheck.Request request = rollOut(DECLARED.replace("web:1", "web:2"));
    shop.setImage("shop_web", "web:broken");

    assertThat(follow(request, _ -> http(500))).isEqualTo(Outcome.WARNING);
  }

  @Test
  void drift_of_another_service_does_not_excuse_a_failed_site() {
    deploy(DECLARED, http(200));
    deploy(DECLARED.replace("8000", "80"), http(502));
    shop.setImage("shop_db", "db:2");
    shop.converge();

    assertThat(deploy(DECLARED.replace("8000", "80"), http(502))).isEqualTo(Outcome.FAILED);
    assertThat(shop.rollBack().target()).contains(1L);
  }

  @Test
  void a_site_that_never_answered_does_not_keep_a_revision_failed() {
    fixed.put("wiki.test", http(502));
    // Outside the network web it may be another proxy's.
    String first = DECLARED.replace("services:\n", WIKI.replace("[web]", "[default]"));
    deploy(first, http(200));
    String second = first.replace("web:1", "web:2").replace("3000", "3001");
    assertThat(deploy(second, http(502))).isEqualTo(Outcome.FAILED);
    assertThat(deploy(second, answer(Kind.NO_PROXY, 0))).isEqualTo(Outcome.FAILED);
    assertThat(shop.history()).as("only a proof clears a failure").contains("2 deploy failed");

    deploy(second, http(200));
    assertThat(last.with(Outcome.FAILED)).isEmpty();
    assertThat(shop.history()).contains("2 deploy converged");
  }

  @Test
  void a_deploy_does_not_wait_for_a_regular_request() {
    deploy(DECLARED, http(200));
    now += 60_000;
    long sent = now++;
    SiteTracker.Probe hanging = tracker.due(sent).getFirst();

    assertThat(deploy(DECLARED.replace("web:1", "web:2"), http(200))).isEqualTo(Outcome.PASSED);
    assertThat(took).isZero();
    tracker.record(hanging, sent, answer(Kind.TIMEOUT, 0));
    assertThat(tracker.statuses().getFirst().state()).isEqualTo(SiteStatus.State.UP);
  }

  /** Traefik drops the routers of a service without a task, and each certificate restarts certs. */
  @Test
  void a_missing_route_does_not_pass_while_certs_restarts() {
    deploy(DECLARED, http(200));
    SiteCheck.Request request = rollOut(DECLARED.replace("web:1", "web:2"));
    shop.world.end(shop.world.running("https_certs"), TaskState.FAILED);
    LongFunction<Answer> proxy =
        second -> {
          shop.world.pass(1);
          return answer(second < 14 ? Kind.BARE_404 : Kind.NO_ROUTE, 404);
        };

    assertThat(follow(request, proxy)).isEqualTo(Outcome.FAILED);
  }

  /** A web server before an application: the release changes only what is behind it. */
  @Test
  void a_site_fails_the_release_of_a_service_that_it_depends_on() {
    String file =
        DECLARED
            .replace("image: web:1", "image: web:1\n    depends_on: [app]")
            .replace("services:\n", "services:\n  app: {image: 'app:1', depends_on: [db]}\n");
    deploy(file, http(200));

    assertThat(deploy(file.replace("app:1", "app:2"), http(502))).isEqualTo(Outcome.FAILED);
    assertThat(deploy(file, second -> http(second < 40 ? 502 : 200))).isEqualTo(Outcome.PASSED);
    assertThat(deploy(file.replace("db:1", "db:2"), http(500))).isEqualTo(Outcome.FAILED);
    assertThat(shop.rollBack().target()).contains(3L);
  }

  @Test
  void a_start_waits_for_its_site_and_fails_no_revision() {
    deploy(DECLARED, http(200));

    assertThat(follow(start("shop_web"), second -> http(second < 40 ? 502 : 200)))
        .isEqualTo(Outcome.PASSED);
    assertThat(follow(start("shop_web"), _ -> http(502))).isEqualTo(Outcome.FAILED);
    assertThat(follow(start("shop_db"), _ -> http(502))).isEqualTo(Outcome.WARNING);
    assertThat(shop.history()).containsExactly("1 deploy converged");
  }
}
