package dev.waggle.cli.stack.rollout;

import static dev.waggle.cli.stack.Session.error;
import static dev.waggle.cli.stack.Session.json;
import static dev.waggle.cli.stack.Session.status;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteFollowerTest {
  private static final String CHECK = "/waggle/v1/sites/check/shop";
  private static final String UP = "'State':'up','Answer':'200'";
  private static final String DOWN = "'State':'down','Answer':'502','Cause':'wrong port'";

  private final Session user;

  SiteFollowerTest(@TempDir Path home) throws IOException {
    user = new Session(home);
  }

  private static String site(String outcome, String fields) {
    return json(
        200,
        "{'WaitSeconds':20,'Sites':[{'Outcome':'%s','Site':{'Url':'https://shop.test','Host':'shop.test','Service':'shop_web',%s}}]}"
            .formatted(outcome, fields));
  }

  @Test
  void a_deploy_ends_with_the_answer_also_through_a_change_of_leader() {
    String noLeader = error(500, "The swarm does not have a leader.");
    user.answer(CHECK, site("pending", DOWN), noLeader, site("pending", DOWN), site("passed", UP));

    assertThat(user.type("deploy")).isZero();
    assertThat(user.out)
        .endsWith(
            "converged.\n  https://shop.test  502: asking again for up to 20 s\nhttps://shop.test  200\n");
    assertThat(Set.copyOf(user.sent(CHECK))).hasSize(1);
  }

  @Test
  void a_failed_site_fails_the_deploy_and_is_rolled_back() {
    user.answer(CHECK, site("failed", DOWN), site("passed", UP));
    user.answer(
        "rollback/plan", json(200, "{'Stack':{'Dialect':'compose','Check':'r','Target':1}}"));
    user.answer("rollback", Session.stored(3));
    user.answer("status", Session.NO_STACK, status(2, "converged"), status(3, "converged"));

    assertThat(user.type("deploy --rollback-on-failure")).isEqualTo(3);
    assertThat(user.err).contains("https://shop.test  502: wrong port", "was rolled back");
  }

  @Test
  void a_task_that_does_not_listen_in_time_is_no_verdict() {
    user.answer(CHECK, site("timed_out", UP + ",'Cause':'shop_web listens on no port'"));

    assertThat(user.type("deploy --rollback-on-failure --timeout 2h")).isEqualTo(4);
    assertThat(user.err).contains("200: shop_web listens on no port", "deploy again");
    assertThat(user.sent("rollback")).isEmpty();
    assertThat(user.sent(CHECK).get(0)).containsPattern("\"TimeoutSeconds\":7\\d{3}\\b");
  }

  @Test
  void a_deploy_answers_for_the_services_that_it_starts() {
    String change = Session.WEB.replace("}", ",'Stopped':'by_hand'}");
    user.answer("plan", Session.plan("c1", change));
    user.answer(CHECK, site("passed", UP));

    assertThat(user.type("deploy")).isZero();
    assertThat(user.sent(CHECK)).singleElement().asString().contains("\"shop_web\"");
  }

  @Test
  void a_warning_is_the_last_line_even_of_a_quiet_deploy() {
    user.answer(CHECK, site("warning", DOWN));

    assertThat(user.type("deploy -q")).isZero();
    assertThat(user.err).endsWith("warning: https://shop.test  502: wrong port\n");
  }

  @Test
  void the_last_line_names_what_nothing_has_checked() {
    user.answer(CHECK, json(200, "{'WaitSeconds':0,'Sites':[],'Unchecked':['shop_worker']}"));
    assertThat(user.type("deploy -q")).isZero();
    assertThat(user.err)
        .endsWith(
            "warning: only the start of shop_worker was checked: add a healthcheck to the file\n");
  }

  @Test
  void a_wildcard_s_missing_certificate_has_its_reason() {
    String answer = UP + ",'Certificate':{'Valid':false},'Host':'waggle-check.shop.test'";
    user.answer(CHECK, site("passed", answer));
    user.answer("/services/https_certs/logs", json(200, "*.shop.test: needs the DNS challenge\n"));

    assertThat(user.type("deploy")).isZero();
    assertThat(user.out).endsWith("https_certs says: needs the DNS challenge\n");
  }

  @Test
  void a_missing_certificate_has_its_reason() {
    user.answer(CHECK, site("passed", UP + ",'Certificate':{'Valid':false}"));
    user.answer(
        "/services/https_certs/logs",
        json(200, "shop.test: check its A record\nother.test: issued\n"));

    assertThat(user.type("deploy")).isZero();
    assertThat(user.out)
        .endsWith("200  no certificate yet; https_certs says: check its A record\n");
  }

  @Test
  void only_a_rollout_that_the_command_has_seen_is_blamed() {
    user.answer("deploy", json(200, "{'Changed':false,'Revision':2}"));
    for (String state : List.of("converged", "progressing")) {
      user.answer(
          "revisions",
          json(
              200,
              "[{'Number':2,'Origin':'deploy','Dialect':'compose','CreatedAt':'2027-01-01T00:00:00Z','State':'"
                  + state
                  + "'}]"));

      assertThat(user.type("deploy")).isZero();
      assertThat(user.sent(CHECK).get(0)).contains("\"Changed\":" + state.equals("progressing"));
    }
    assertThat(user.type("deploy --detach")).isZero();
    assertThat(user.sent(CHECK)).isEmpty();
  }
}
