package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Unhealthy tasks on real engines: which are kept, and which get requests. */
class UnhealthyIT {
  private static final String ENV =
      "export COMPOSE_FILE=src/test/resources/examples/outage.yaml COMPOSE_PROJECT_NAME=shop CI=1 LABEL=a=b; ";
  private static final String DEPLOY = " waggle stack deploy --yes --resolve-image never";

  @AutoClose private static ExampleSwarm example;
  private static Terminal user;

  @BeforeAll
  static void setUp() throws IOException {
    example = ExampleSwarm.of("sick", "10.55.110", 1, 1);
    user = example.node(1);
  }

  private static String tasks() {
    return user.run("docker service ps -q -f desired-state=running shop_web | sort");
  }

  /** Returns the host names of the replicas that answer at the published port. */
  private static List<String> answering() {
    return user.run(
            "for i in 1 2 3 4 5 6; do curl -s -m 5 --noproxy '*' 127.0.0.1:8000/hostname; done; true")
        .lines()
        .distinct()
        .toList();
  }

  @Test
  void all_replicas_outlast_their_database_and_answer_meanwhile() {
    user.run(ENV + DEPLOY);
    String before = tasks();

    user.run(ENV + "waggle stack stop db");
    user.await(
        ENV + "waggle stack ps web",
        "2 of 2 tasks are unhealthy and kept, because shop_db is not ready");
    assertThat(user.run("waggle explain shop_web; docker service ls -f name=shop_web"))
        .contains("kept, because shop_db is not ready", "0/2");
    eventually("answers of both").until(() -> answering().size() == 2);

    user.run(ENV + "waggle stack start db");
    user.await("docker service ls -f name=shop_web", "2/2");
    assertThat(tasks()).isEqualTo(before);
  }

  @Test
  void a_paused_database_is_not_ready() {
    user.run(ENV + DEPLOY);
    String before = tasks();

    onDatabase("pause");
    user.await(ENV + "waggle stack ps web", "kept, because shop_db is not ready");
    onDatabase("unpause");

    user.await("docker service ls -f name=shop_web", "2/2");
    assertThat(tasks()).isEqualTo(before);
  }

  private static void onDatabase(String verb) {
    for (int host : example.swarm().machines()) {
      example.engine(host).run("docker ps -qf name=shop_db | xargs -r docker " + verb);
    }
  }

  @Test
  void a_hung_replica_gets_no_requests_and_is_replaced_when_its_time_is_up() {
    user.run(ENV + "LABEL=dev.waggle.replace-unhealthy=never" + DEPLOY);
    String before = tasks();
    String exec = ENV + "waggle stack exec --index 1 web ";
    String hung = user.run(exec + "sh -c 'touch /tmp/hung; hostname'");

    eventually("one replica alone")
        .until(UnhealthyIT::answering, all -> all.size() == 1 && !all.contains(hung));
    user.run(exec + "rm /tmp/hung");
    eventually("both again").until(() -> answering().size() == 2);
    assertThat(tasks()).isEqualTo(before);

    user.run(exec + "touch /tmp/hung");
    user.await(ENV + "waggle stack ps web", "because dev.waggle.replace-unhealthy is never");
    user.run(ENV + "LABEL=dev.waggle.replace-unhealthy=1s" + DEPLOY);
    assertThat(tasks()).isNotEqualTo(before);
    assertThat(user.run("docker service ps --no-trunc shop_web")).contains("unhealthy container");
  }
}
