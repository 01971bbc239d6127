package dev.waggle.manager.core.commands.stack.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.deciders.stack.Overlap;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.stack.Rollout;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A published port that answered before must answer again. */
class PortWaitTest extends SiteDeploys {
  private static final String FILE = "services: {web: {image: 'web:1', ports: ['8080:80']}}";

  private void launch(String file, int... ports) {
    shop.deploy(file);
    shop.world.pass(3);
    listenOn(ports);
  }

  private Rollout after(int seconds) {
    shop.world.pass(seconds);
    return shop.status().verdictOrState();
  }

  private void releaseThatIsSilent() {
    launch(FILE, 80);
    shop.converge();
    launch(release(FILE, 2));
    assertThat(after(40)).isEqualTo(Rollout.PROGRESSING);
  }

  @Test
  void a_slow_start_is_awaited() {
    releaseThatIsSilent();
    assertThat(after(200)).isEqualTo(Rollout.PROGRESSING);
    listenOn(80);
    assertThat(after(2)).isEqualTo(Rollout.CONVERGED);
  }

  @Test
  void a_release_that_dies_before_it_listens_fails() {
    releaseThatIsSilent();
    for (int i = 0; i < 3; i++) {
      shop.crash("shop_web");
      shop.world.pass(7);
      listenOn();
      assertThat(after(40)).isNotEqualTo(Rollout.CONVERGED);
    }
    assertThat(after(1)).isEqualTo(Rollout.FAILED);
  }

  @Test
  void one_that_never_listens_fails_also_when_repeated_and_excuses_no_later_one() {
    releaseThatIsSilent();
    assertThat(after(300)).isEqualTo(Rollout.FAILED);
    launch(release(FILE, 2));
    assertThat(after(310)).isEqualTo(Rollout.FAILED);
    launch(release(FILE, 3), 3000);
    assertThat(after(65)).isEqualTo(Rollout.FAILED);
    assertThat(shop.status().services().getFirst().text()).startsWith("port 8080 answered before");
    assertThat(shop.rollBack().target()).contains(1L);
  }

  @Test
  void the_wait_ends_also_beside_the_deploy_of_another_service() {
    releaseThatIsSilent();
    shop.deploy("services: {web: {image: 'web:2', profiles: [later]}, api: {image: 'api:1'}}");
    shop.world.pass(300);
    assertThat(StackReport.status(new Overlap(shop.stack()).asOf(2).orElseThrow()).verdict())
        .contains(Rollout.FAILED);
  }

  @ParameterizedTest
  @CsvSource({
    "80, 8080:81, 80, FAILED",
    "80, 8080:81, 81, CONVERGED",
    "80, 8081:80, 81, CONVERGED",
    "80, 8080:80/udp, 81, CONVERGED",
    "81, 8080:80, 81, CONVERGED"
  })
  void only_a_port_that_answered_and_is_still_published_counts(
      int before, String port, int now, Rollout verdict) {
    launch(FILE, before);
    shop.converge();
    launch(release(FILE, 2).replace("8080:80", port), now);
    assertThat(after(65)).isEqualTo(verdict);
  }

  @Test
  void a_node_that_cannot_tell_fails_nothing_but_the_service_is_named() {
    launch(FILE, 80);
    shop.converge();
    deploy(release(FILE, 2), answer);
    assertThat(last.unchecked()).contains(List.of("shop_web"));
    SiteCheck.Request request = rollOut(release(FILE, 3));
    listenOn(80);
    ask(request);
    assertThat(last.unchecked()).isEmpty();
  }
}
