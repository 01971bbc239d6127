package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.StackUser.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The labels for start order and pins, deployed by the docker CLI in {@link StacksIT}. */
abstract class LabelScenes {
  private final StackUser user;

  LabelScenes(StackUser user) {
    this.user = user;
  }

  @Test
  void a_slip_in_a_label_makes_no_service_and_says_what_to_write() {
    Map.of(
            "", "misspelt dev.waggle.cron",
            "LABEL=dev.wagle.cron=@daily", "misspelt dev.waggle.cron",
            "LABEL='dev.waggle.cron=0 0 3 * * *'", "leave out the seconds",
            "LABEL='dev.waggle.cron=0 3 30 2 *'", "never comes",
            "LABEL=dev.waggle.cron.zone=UTC", "needs a schedule",
            "LABEL=dev.waggle.autoscale=1-4", "needs the mode replicated",
            "LABEL=dev.waggle.depends-on=job", "wait for itself",
            "LABEL='dev.waggle.run=--cap-add NET_ADMIN'", "cap_add",
            "LABEL=a=b CONTAINER_LABEL=dev.waggle.cron=@daily", "deploy.labels")
        .forEach((variables, advice) -> {
          Command.Answer answer = user.tryDeploy("mistyped-labels", variables, true);
          assertThat(answer.exitCode()).isEqualTo(1);
          assertThat(answer.errors()).contains(advice, "Example: ");
        });
    assertThat(user.docker("service ls -q")).isEmpty();
    user.deploy("mistyped-labels", "LABEL=dev.waggle.cron=@daily");
  }

  @Test
  void the_migration_runs_between_database_and_application() {
    user.tryDeploy("start-order", "", true).required();
    assertThat(user.tasks("s_app", "{{.Error}}"))
        .hasSize(2)
        .allMatch(error -> error.contains("waits for s_"));
    user.awaitAnswer(8124, "release 1");
    for (int release = 2; release <= 6; release++) {
      user.deploy("start-order", "RELEASE=" + release);
      user.awaitAnswer(8124, "release " + release);
      assertThat(user.docker("stack ps s")).doesNotContain("Failed");
    }

    Command.Answer failed = user.tryDeploy("start-order", "RELEASE=9 FAIL=1", false);
    assertThat(failed.exitCode()).isEqualTo(1);
    assertThat(failed.errors()).contains("waits for s_migrate", "non-zero exit");
    assertThat(user.waggle("explain s_app")).contains("s_migrate", "exit status");
    user.awaitAnswer(8124, "release 6");
  }

  @Test
  void a_database_stays_with_its_volume() {
    user.deploy("pinned-volume", "");
    int home = user.hostsOf("s_db").getFirst();
    String name = user.swarm().hosts().name(home);
    soon(() -> user.get(home, 8126).required());
    String word = user.get(home, 8126).required().strip();
    assertThat(user.docker("node inspect --pretty " + name))
        .contains("dev.waggle.volume.s_data=here");
    user.docker("service update --force s_backup");
    assertThat(user.docker("service logs s_backup")).contains(name, word);

    user.update(home, "--availability drain");
    soon(() ->
        assertThat(user.waggle("explain s_db"))
            .contains(name + " has volume s_data and is drained"));
    user.update(home, "--availability active");
    user.awaitAnswer(8126, word);
    user.whileOff(
        home,
        () ->
            soon(() ->
                assertThat(user.tasks("s_db", "{{.Error}}").toString())
                    .contains(name + " has volume s_data and is Down")));
    user.awaitAnswer(8126, word);

    user.reset();
    user.deploy("pinned-volume", "");
    user.awaitAnswer(8126, word);
    user.swarm()
        .allBut(home)
        .forEach(
            host -> assertThat(user.engine(host, "docker volume ls")).doesNotContain("s_data"));
  }
}
