package dev.waggle.manager.core.commands.stack.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How long a deploy waits for a task that does not listen where its site needs it. */
class SlowListenerTest extends SiteDeploys {
  @BeforeEach
  void deploy() {
    deploy(DECLARED, http(200));
  }

  private SiteCheck.Request silentRelease(String file) {
    SiteCheck.Request request = rollOut(release(file, 2));
    listenOn();
    return request;
  }

  /** An application server opens its cluster's port first, and deploys after it has bound all. */
  @ParameterizedTest
  @ValueSource(ints = {502, 200})
  void a_task_that_listens_nowhere_yet_has_the_time_of_the_deploy(int meanwhile) {
    Outcome outcome =
        follow(
            silentRelease(DECLARED),
            second -> {
              if (second == 200 || second == 220) {
                listenOn(second == 200 ? 5900 : 8000);
              }
              return http(second < 240 ? meanwhile : 200);
            });

    assertThat(outcome).isEqualTo(Outcome.PASSED);
    assertThat(shop.history()).startsWith("2 deploy converged");
  }

  @ParameterizedTest
  @CsvSource({
    "300, 200, TIMED_OUT, 300, converged",
    "300, 502, FAILED, 300, failed",
    "5, 200, TIMED_OUT, 60, converged"
  })
  void at_the_timeout_only_a_site_that_is_down_has_failed(
      long timeout, int status, Outcome outcome, long seconds, String state) {
    SiteCheck.Request request = silentReleaseWithin(timeout);

    assertThat(follow(request, _ -> http(status))).isEqualTo(outcome);
    assertThat(took).isBetween(seconds - 1, seconds + 2);
    assertThat(cause()).startsWith("shop_web listens on no port");
    assertThat(shop.history()).startsWith("2 deploy " + state);
  }

  @Test
  void a_repeated_deploy_waits_for_it_again() {
    follow(silentReleaseWithin(0L), _ -> http(200));

    assertThat(deploy(release(DECLARED, 2), http(200))).isEqualTo(Outcome.TIMED_OUT);
    listenOn(8000);
    assertThat(deploy(release(DECLARED, 2), http(200))).isEqualTo(Outcome.PASSED);
  }

  @Test
  void a_wrong_port_fails_after_the_grace_period() {
    SiteCheck.Request request = silentRelease(DECLARED);
    listenOn(80);

    assertThat(follow(request, _ -> http(502))).isEqualTo(Outcome.FAILED);
    assertThat(took).isBetween(59L, 62L);
  }

  @Test
  void a_task_that_keeps_crashing_is_not_slow() {
    SiteCheck.Request request = silentRelease(DECLARED);
    shop.crash("shop_web");
    shop.crash("shop_web");
    shop.world.pass(15);
    listenOn();

    assertThat(follow(request, _ -> http(502))).isEqualTo(Outcome.FAILED);
    assertThat(took).isBetween(59L, 62L);
  }

  @Test
  void a_health_check_that_has_passed_says_that_the_start_is_over() {
    String file = DECLARED.replace("image: web:1", "image: web:1\n    healthcheck: {test: 'true'}");

    assertThat(follow(silentRelease(file), _ -> http(502))).isEqualTo(Outcome.FAILED);
    assertThat(took).isBetween(19L, 22L);
  }

  @Test
  void a_grace_period_in_the_file_is_the_limit() {
    String file = labelled("dev.waggle.site.grace: 30s");

    assertThat(follow(silentRelease(file), _ -> http(502))).isEqualTo(Outcome.FAILED);
    assertThat(took).isBetween(29L, 32L);
  }

  private SiteCheck.Request silentReleaseWithin(long seconds) {
    SiteCheck.Request plain = silentRelease(DECLARED);
    return new SiteCheck.Request(
        plain.revision(), plain.id(), plain.changed(), plain.started(), Optional.of(seconds));
  }
}
