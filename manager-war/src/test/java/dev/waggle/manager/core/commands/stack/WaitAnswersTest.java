package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.update.ImagePulls;
import dev.waggle.manager.core.reading.console.ServiceReport;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.PullReport;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the deploy, {@code explain} and the console say of each kind of wait. */
class WaitAnswersTest {
  private static final String WEB = "shop_web";

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  private void deploy(String file) {
    shop.deploy(file);
    shop.disks.settle(world);
    world.pass(30);
  }

  private void hang(String service) {
    world.hang(task -> task.serviceId().orElseThrow().equals(world.stored(service).id()));
  }

  private String answers() {
    StackStatus.Part part =
        shop.status().services().stream()
            .filter(one -> one.name().equals(WEB))
            .findFirst()
            .orElseThrow();
    ServiceReport report = new Views(world.state(), RuntimeFacts.NONE).explain(WEB);
    return """
    deploy: %s, %s
    explain: %s, %s
    help: %s
    """
        .formatted(
            part.state(), part.text(), report.health(), report.why().orElse(""), report.help());
  }

  @Test
  void an_update_waits_for_a_dependency() {
    String file = "services: {db: {image: 'db:1'}, web: {image: 'web:1', depends_on: [db]}}";
    deploy(file);
    hang("shop_db");
    deploy(file.replace(":1", ":2"));

    assertThat(answers())
        .isEqualTo(
            """
            deploy: PROGRESSING, waits for shop_db: 0 of 1 tasks run
            explain: BUSY, The update waits for shop_db: 0 of 1 tasks run.
            help: []
            """);
  }

  @Test
  void a_missing_dependency_is_a_problem_and_has_a_remedy() {
    deploy("services: {web: {image: 'web:1', deploy: {labels: {dev.waggle.depends-on: db}}}}");

    assertThat(answers())
        .isEqualTo(
            """
            deploy: PROGRESSING, waits for shop_db: no service shop_db
            explain: BAD, It waits for shop_db: no service shop_db.
            help: [Create shop_db, or correct the label dev.waggle.depends-on.]
            """);
  }

  @Test
  void an_update_waits_for_the_limit_and_then_names_the_missing_replica() {
    String file =
        """
        services:
          web:
            image: web:1
            deploy:
              labels: {dev.waggle.max-unavailable: '1'}
              replicas: 3
              placement: {max_replicas_per_node: 1}
        """;
    deploy(file);
    world.set("n3", NodeState.DOWN);
    world.pass(30);
    deploy(file.replace("web:1", "web:2"));

    assertThat(answers())
        .isEqualTo(
            """
            deploy: PROGRESSING, the update waits, because shop_web.3 is unavailable, and dev.waggle.max-unavailable is 1: no suitable node (max replicas per node limit exceed; 1 node not available for new tasks)
            explain: WARN, 1 of 3 tasks is pending: each eligible node has the limit of 1 replica.
            help: [Bring n3 back., Raise --replicas-max-per-node., Add a node.]
            """);
  }

  @Test
  void an_update_waits_for_its_first_health_check() {
    deploy("services: {web: {image: 'web:1'}}");
    hang(WEB);
    deploy("services: {web: {image: 'web:2'}}");
    world.end(
        world.tasks(WEB).stream().filter(task -> task.state() == TaskState.ASSIGNED).toList(),
        TaskState.STARTING);
    world.pass(1);

    assertThat(answers())
        .isEqualTo(
            """
            deploy: PROGRESSING, waits for the first new task to start and pass any health check
            explain: BUSY, Updating: 0 of 1 replaced; waits for the first new task to start and pass any health check.
            help: []
            """);
  }

  private void reportPull(PullReport.State state, String text) {
    ImagePulls pulls = new ImagePulls(_ -> true, _ -> true);
    world.pullAhead(pulls);
    String file =
        """
        services:
          web:
            image: web:1
            deploy:
              placement: {constraints: [node.hostname==n1]}
              update_config: {failure_action: continue}
        """;
    deploy(file);
    deploy(file.replace("web:1", "web:2"));
    pulls
        .orders(world.state(), _ -> List.of())
        .forEach((node, orders) ->
            pulls.onReports(
                node,
                List.of(new PullReport(orders.getFirst().id(), state, text)),
                world.now().clusterMillis()));
    world.pass(3);
  }

  @Test
  void an_update_waits_for_its_image() {
    reportPull(PullReport.State.PULLING, "1 of 2 layers");

    assertThat(answers())
        .isEqualTo(
            """
            deploy: PROGRESSING, update in progress; waiting for the image on n1: 1 of 2 layers
            explain: BUSY, Updating: 0 of 1 replaced; waiting for the image on n1: 1 of 2 layers.
            help: []
            """);
  }

  @Test
  void an_image_that_no_node_can_pull_fails_the_deploy() {
    reportPull(PullReport.State.MISSING, "No such image");

    assertThat(answers())
        .isEqualTo(
            """
            deploy: FAILED, update in progress; waiting for the image on n1, which tries again: No such image
            explain: BUSY, Updating: 0 of 1 replaced; waiting for the image on n1, which tries again: No such image.
            help: []
            """);
  }
}
