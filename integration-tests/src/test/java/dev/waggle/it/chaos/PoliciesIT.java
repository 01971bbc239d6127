package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.StackUser.soon;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Deploys stacks with policies through the docker CLI, on three managers with an engine each. Most
 * of these scenes wait minutes for a clock. {@link LabelScenes} has the others.
 */
@Timeout(900)
class PoliciesIT {
  @AutoClose private static StackUser user;

  @BeforeAll
  static void form() {
    user = new StackUser(FaultSwarm.ofSlowManagers());
  }

  @AfterEach
  void removeStack() {
    user.reset();
  }

  @Test
  void a_node_that_comes_back_gets_work() {
    user.update(3, "--availability drain");
    user.deploy("rebalance", "");
    List<String> others = user.ids("s_plain s_store");
    List<String> store = user.ids("s_store");
    user.update(3, "--availability active");
    soon(() -> assertThat(user.waggle("explain --rebalance")).contains("s_web", "volume"));

    List<Boolean> answered = new ArrayList<>();
    soon(() -> {
      user.machines().forEach(host -> answered.add(user.get(host, 8120).ok()));
      assertThat(user.hostsOf("s_web")).containsExactly(1, 1, 2, 2, 3, 3);
    });
    assertThat(answered).containsOnly(true);
    assertThat(user.ids("s_web")).hasSize(8);
    assertThat(user.ids("s_plain s_store")).isEqualTo(others);
    assertThat(user.waggle("explain s_web")).containsIgnoringCase("moved s_web.");

    user.waggle("settings rebalance=on");
    soon(() -> assertThat(user.hostsOf("s_plain")).containsExactly(1, 2, 3));
    assertThat(user.ids("s_store")).isEqualTo(store);
    user.waggle("settings rebalance=off");
  }

  @Test
  void a_secret_lets_every_node_pull_and_a_labelled_node_removes_old_images() throws IOException {
    try (HostRegistries registry = new HostRegistries(user.swarm())) {
      user.update(2, "--label-add dev.waggle.cleanup=auto");
      user.waggle("settings cleanup-after=1m");
      for (int build = 1; build <= 3; build++) {
        user.deploy("old-images", registry.push(build));
      }
      soon(() -> assertThat(registry.buildsOn(2)).containsExactly("2", "3"));
      assertThat(List.of(1, 3))
          .allSatisfy(host -> assertThat(registry.buildsOn(host)).containsExactly("1", "2", "3"));
      assertThat(user.engine(2, "docker images -q busybox")).isNotEmpty();

      user.update(3, "--availability drain");
      soon(() -> user.engine(3, "docker container prune -f && docker rmi " + registry.image(3)));
      List<String> tasks = user.ids("-f desired-state=running s_app");
      registry.changeLogin();
      // On Docker's swarm, too, the command waits for ever for a drained node's global task.
      user.tryDeploy("old-images", registry.variables(3), true).required();
      user.update(3, "--availability active");
      soon(() -> assertThat(user.hostsOf("s_app")).containsExactly(1, 2, 3));
      assertThat(tasks).hasSize(2).isSubsetOf(user.ids("-f desired-state=running s_app"));
    }
  }

  @Test
  void options_that_are_root_need_the_nodes_consent() {
    user.tryDeploy("run-options", "", true).required();
    soon(() ->
        assertThat(user.docker("service logs --raw s_browser"))
            .contains("262144", "NoNewPrivs:\t1"));
    assertThat(user.tasks("s_stick", "{{.Error}}").toString())
        .contains("dev.waggle.privileged=allow");
    assertThat(user.docker("service ls -f name=s_builder")).contains("0/0");

    user.update(2, "--label-add dev.waggle.privileged=allow");
    soon(() -> assertThat(user.hostsOf("s_stick s_builder")).containsExactly(2, 2));
    soon(() -> assertThat(user.docker("service logs --raw s_stick")).contains("device works"));
    assertThat(
            user.engine(
                2,
                "docker inspect -f '{{.HostConfig.Privileged}}' $(docker ps -qf name=s_builder)"))
        .isEqualTo("true");

    List<String> others = user.ids("s_stick s_builder");
    user.deploy("run-options", "SHM=512m");
    soon(() -> assertThat(user.docker("service logs --raw s_browser")).contains("524288"));
    assertThat(user.ids("s_stick s_builder")).isEqualTo(others);

    user.update(2, "--label-rm dev.waggle.privileged");
    soon(() -> assertThat(user.engine(2, "docker ps")).doesNotContain("s_stick", "s_builder"));
  }

  @Test
  void jobs_run_on_their_schedule_also_when_the_leader_is_lost() {
    user.update(3, "--availability drain");
    user.deploy("cron", "");
    assertThat(user.docker("service inspect --pretty s_nightly")).contains("03:15 Europe/Berlin");
    user.docker("service update --force s_nightly");
    user.update(3, "--availability active");

    soon(() -> assertThat(user.hostsOf("s_slow")).hasSize(1));
    List<String> slow = user.ids("s_slow");
    user.deploy("cron", "");
    assertThat(user.ids("s_slow")).containsAll(slow);
    user.whileOff(
        user.swarm().leader(),
        () -> {
          soon(() ->
              assertThat(user.docker("info 2>&1")).contains("one more failure stops the swarm"));
          soon(() -> assertThat(completedRuns("s_report")).hasSizeGreaterThan(2));
        });

    List<String> runs = completedRuns("s_report");
    assertThat(runs).doesNotHaveDuplicates();
    assertThat(user.waggle("explain s_report")).doesNotContain("was missed", "was skipped");
    assertThat(user.waggle("explain s_slow")).contains("was skipped");
    assertThat(user.tasks("s_nightly", "{{.CurrentState}}"))
        .hasSize(2)
        .allMatch(state -> state.startsWith("Complete"));
  }

  private static List<String> completedRuns(String job) {
    return Pattern.compile("run of (.*) UTC completed")
        .matcher(user.waggle("explain " + job))
        .results()
        .map(run -> run.group(1))
        .toList();
  }

  @Test
  void a_service_grows_with_its_visitors_and_shrinks_without_them() {
    String file =
        " --dialect docker --resolve-image never -c src/test/resources/policies/autoscale.yml s";
    user.waggle("stack deploy" + file);
    soon(() -> assertThat(user.waggle("explain s_api")).contains("now 1 task uses"));
    apiStays("1/1", 20);

    user.docker("service scale -d s_visitors=1");
    apiBecomes("4/4");
    usageIsShown();
    assertThat(user.waggle("stack plan" + file)).contains("s_visitors").doesNotContain("s_api");
    assertThat(user.waggle("stack history s")).contains("Drift").doesNotContain("s_api");

    // The stack file has 0 replicas of "visitors", so each deploy stops the load.
    List<String> tasks = user.ids("s_api");
    user.waggle("stack deploy --detach" + file);
    user.waggle("stack plan --exit-code" + file);
    user.docker("service scale s_visitors=1");
    user.tryDeploy("autoscale", "", true).required();
    user.docker("service scale s_visitors=1");
    apiStays("4/4", 40);
    assertThat(user.ids("s_api")).isEqualTo(tasks);

    user.docker("service scale -d s_visitors=0");
    apiStays("4/4", 30);
    apiBecomes("1/1");
    soon(PoliciesIT::historyHasEachStep);

    user.docker("service scale s_api=0 s_visitors=1");
    apiStays("0/0", 30);
  }

  private static void usageIsShown() {
    int leader = user.swarm().leader();
    int follower = user.swarm().allBut(leader).getFirst();
    String used = " +<?\\d\\.\\d\\d +";
    soon(() ->
        assertThat(user.waggle(follower, "top s_api").lines())
            .filteredOn(row -> row.matches("s_api\\.\\d +\\S+" + used + "0.10 +0.25 +\\d.*"))
            .hasSize(4));
    String top = user.waggle(follower, "top");
    assertThat(top).containsPattern("s_api +4" + used + "0.40 +1.00 +\\d.* 1-4");
    for (int host : user.machines()) {
      assertThat(top).containsPattern(user.swarm().hosts().name(host) + " +\\d" + used + ".* of ");
    }
    assertThat(user.metrics(leader))
        .contains(
            "waggle_service_cpu_used_cores{mp_scope=\"application\",service=\"s_api\"}",
            "waggle_service_memory_used_bytes{mp_scope=\"application\",service=\"s_api\"}",
            "waggle_node_cpu_used_cores{",
            "waggle_node_engine_disk_used_bytes{");
    assertThat(user.metrics(follower)).doesNotContain("_cpu_used_cores{");
  }

  private static void historyHasEachStep() {
    String history = user.swarm().get(1, "/waggle/v1/history?name=s_api&limit=200").toString();
    List<String> steps =
        Pattern.compile("from \\d+ to \\d+.* each")
            .matcher(user.waggle("explain s_api"))
            .results()
            .map(step -> step.group())
            .toList();
    assertThat(steps)
        .hasSizeGreaterThan(1)
        .allMatch(step -> step.matches("from [1-4] to [1-4]\\b.* uses? .*"));
    assertThat(history).contains(steps);
  }

  private static void apiBecomes(String replicas) {
    apiHas(replicas, Duration.ZERO, Duration.ofMinutes(3));
  }

  private static void apiStays(String replicas, int seconds) {
    apiHas(replicas, Duration.ofSeconds(seconds), Duration.ofSeconds(2L * seconds));
  }

  private static void apiHas(String replicas, Duration during, Duration within) {
    FaultSwarm.eventually("s_api at " + replicas)
        .pollInterval(Duration.ofSeconds(2))
        .during(during)
        .atMost(within)
        .untilAsserted(() ->
            assertThat(user.docker("service ls -f name=s_api --format {{.Replicas}}"))
                .isEqualTo(replicas));
  }
}
