package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.StackUser.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.examples.HttpsScenes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code waggle stack} at a follower of three managers with an engine each. The nested scenes share
 * this swarm. They come last, because they leave a pin and a stack behind.
 */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
@Timeout(900)
class StacksIT {
  private static final String APP = " --resolve-image never -c secret.yaml s";
  private static final String PASSWORD = "cat /run/secrets/password";

  /** No node is a worker, so the rollout waits. */
  private static final String STUCK = "PASSWORD=first ROLE=worker";

  @AutoClose private static StackUser user;
  private final StackCommand stack = new StackCommand(user.swarm(), user.swarm().follower());
  @TempDir private Path directory;

  @BeforeAll
  static void form() {
    user = new StackUser(FaultSwarm.ofSlowManagers());
  }

  @AfterEach
  void removeStackAndValues() {
    user.reset();
    stack
        .client()
        .shell(
            "curl -fsS --noproxy '*' -X DELETE --unix-socket %s http://x/waggle/v1/stacks/s/values"
                .formatted(stack.client().socket()))
        .required();
  }

  /** Every full build runs this scenario. */
  static void aFailedDeployIsRolledBack(FaultSwarm swarm) {
    StackCommand stack = new StackCommand(swarm, swarm.follower());
    try {
      stack.run(0, "PASSWORD=squeamish", "deploy" + APP);
      assertThat(
              stack.run(
                  3, "PASSWORD=ossifrage READY=false", "deploy --no-rollback-on-failure" + APP))
          .contains("s_password", "exit status 7", "no database")
          .doesNotContain("squeamish", "ossifrage");
      stack.run(0, "", "rollback s");
      assertThat(stack.inApp(PASSWORD)).isEqualTo("squeamish");
    } finally {
      stack.client().docker("stack rm --detach=false s");
    }
  }

  @Test
  void docker_and_waggle_deploy_in_turn_and_no_task_is_replaced() throws IOException {
    try (HostRegistries registry = new HostRegistries(user.swarm())) {
      String variables = registry.push(1);
      String docker =
          "%s docker --config %s stack deploy --detach=false --with-registry-auth -c %s/swarm.yaml s"
              .formatted(variables, registry.configuration(), StackCommand.FILES);
      stack.client().shell(docker).required();
      assertThat(image()).contains("@sha256:");
      user.docker("service update --force s_app");
      List<String> tasks = user.ids("s_app s_agent");

      assertExportChangesNothing("");
      stack.run(0, variables, "plan --exit-code -c swarm.yaml s");
      stack.run(0, variables, "deploy -c swarm.yaml s");
      stack.client().shell(docker).required();
      assertThat(user.ids("s_app s_agent")).isEqualTo(tasks);

      // Now Waggle pins the image, and Docker must resolve the same digest.
      registry.push(2, 1);
      stack.run(0, variables, "deploy -c swarm.yaml s");
      List<String> newer = user.ids("-f desired-state=running s_app s_agent");
      assertThat(newer).hasSize(5).doesNotContainAnyElementsOf(tasks);
      stack.client().shell(docker).required();
      assertThat(user.ids("-f desired-state=running s_app s_agent")).isEqualTo(newer);
    }
  }

  @Test
  void a_moved_tag_of_a_private_registry_is_deployed_and_rollback_restores_only_the_digest()
      throws IOException {
    try (HostRegistries registry = new HostRegistries(user.swarm())) {
      String deploy = "deploy -c secret.yaml -c login.yaml s";
      stack.run(0, registry.push(3) + " PASSWORD=first", deploy);
      String pinned = image();
      assertThat(pinned).contains("@sha256:");

      stack.run(0, registry.push(4, 3) + " PASSWORD=second", deploy);
      assertThat(stack.inApp("echo $BUILD; " + PASSWORD)).isEqualTo("4\nsecond");

      stack.run(0, "", "rollback s");
      assertThat(image()).isEqualTo(pinned);
      assertThat(stack.inApp("echo $BUILD; " + PASSWORD)).isEqualTo("3\nsecond");
    }
  }

  @Test
  void a_file_for_compose_runs_with_its_order_its_tmpfs_and_its_mounted_file() {
    stack.run(0, "", "deploy --resolve-image never s");
    assertThat(stack.inApp("cat /scratch/schema /etc/greeting /proc/mounts"))
        .startsWith("migrated\nhello\n")
        .contains("tmpfs /scratch");
    assertThat(user.ids("s_app s_migrate s_db")).hasSize(3);
    assertThat(
            stack.run(
                7, "", "run --stack s app sh -c 'cat /etc/greeting -; exit 7' -h <compose.yaml"))
        .startsWith("hello\n")
        .contains("services:");
    assertThat(user.docker("service ls")).doesNotContain("-run-");
    assertExportChangesNothing("--resolve-image never");

    assertThat(
            stack.run(3, "READY=false", "deploy --no-rollback-on-failure --resolve-image never s"))
        .contains("s_migrate", "exit status");
  }

  @Test
  void each_deploy_builds_the_sources_and_another_machine_runs_them() throws IOException {
    Files.writeString(directory.resolve("Dockerfile"), "FROM busybox\nCOPY page /page\n");
    String variables =
        "SOURCES=%s BUILDER=%s".formatted(directory, user.swarm().hosts().name(stack.host()));
    for (String page : List.of("first", "second")) {
      Files.writeString(directory.resolve("page"), page);
      stack.run(0, variables, "deploy -c build.yaml s");
      assertThat(stack.inApp("cat /page")).isEqualTo(page);
    }
  }

  @Test
  void a_search_finds_the_lines_of_a_removed_stack_until_its_volumes_go() {
    String search = "logs --stack s app --since 1h -i --grep 'NO DATABASE'";
    stack.run(3, "PASSWORD=first READY=false", "deploy" + APP);
    user.reset();
    soon(() -> assertThat(stack.run(0, "", search)).contains("app.1 (ended) | no database"));

    stack.run(0, "READY=true", "deploy" + APP);
    stack.run(0, "", "down -v --yes --stack s");
    stack.run(0, "PASSWORD=first", "deploy --detach" + APP);
    soon(() -> assertThat(stack.run(0, "", search)).doesNotContain("no database"));
  }

  @Test
  void the_exit_code_says_what_happened() {
    assertThat(stack.run(1, "", "deploy" + APP)).contains("secret.yaml:", "PASSWORD");
    stack.run(1, "PASSWORD=first", "deploy --check 0123456789abcdef" + APP);
    stack.run(2, "PASSWORD=first", "deploy --prnue" + APP);
    stack.run(0, "PASSWORD=first", "plan" + APP);
    stack.run(5, "PASSWORD=first", "plan --exit-code" + APP);
    assertThat(user.docker("service ls -q") + user.docker("secret ls -q")).isEmpty();

    stack.run(4, STUCK, "deploy --timeout 3s" + APP);
    stack.run(0, "ROLE=manager", "deploy" + APP);
    stack.run(3, "PASSWORD=second READY=false", "deploy" + APP);
    assertThat(stack.inApp(PASSWORD)).isEqualTo("first");
  }

  @Test
  void neither_a_killed_client_nor_a_waiting_one_blocks_the_next() {
    try (Background killed = stack.start(STUCK, "deploy" + APP)) {
      awaitRevision(1);
      ProcessHandle.of(Long.parseLong(killed.printed().lines().findFirst().orElseThrow()))
          .orElseThrow()
          .destroyForcibly();
      assertThat(killed.end()).endsWith("exit 137\n");
    }
    try (Background overtaken = stack.start(STUCK + " PASSWORD=second", "deploy" + APP)) {
      awaitRevision(2);
      stack.run(0, "PASSWORD=third ROLE=manager", "deploy" + APP);
      assertThat(overtaken.end()).endsWith("exit 4\n");
    }
    assertThat(stack.inApp(PASSWORD)).isEqualTo("third");
  }

  @Test
  void the_command_follows_its_rollout_when_the_leader_is_killed() {
    user.machines().forEach(host -> user.update(host, "--availability pause"));
    try (Background deploy = stack.start("PASSWORD=first", "deploy" + APP)) {
      awaitRevision(1);
      user.whileOff(
          user.swarm().leader(),
          () -> {
            soon(() -> user.update(stack.host(), "--availability active"));
            assertThat(deploy.end()).endsWith("exit 0\n");
          });
    }
    assertThat(user.swarm().get(1, "/waggle/v1/stacks/s/revisions")).hasSize(1);
  }

  @Test
  void docker_stack_rm_leaves_no_revision_and_no_secret() throws IOException {
    stack.run(0, "PASSWORD=first", "deploy" + APP);
    stack.run(0, "PASSWORD=second", "deploy -m 'new password'" + APP);
    assertThat(stack.run(0, "", "history s")).contains("new password");

    user.reset();
    assertThat(user.swarm().api(1).get("/waggle/v1/stacks/s/revisions/1").status()).isEqualTo(404);
    assertThat(user.docker("secret ls -q")).isEmpty();
    stack.run(1, "", "rollback s");

    stack.run(0, "PASSWORD=third", "deploy --detach" + APP);
    assertThat(user.swarm().get(1, "/waggle/v1/stacks/s/revisions")).hasSize(1);
  }

  @Nested
  @Order(1)
  class Labels extends LabelScenes {
    Labels() {
      super(user);
    }
  }

  @Nested
  @Order(2)
  class Https extends HttpsScenes {
    Https() {
      super(user.swarm());
    }
  }

  private void assertExportChangesNothing(String options) {
    Path file = directory.resolve("export.yaml");
    stack.run(0, "", "export s >" + file);
    assertThat(file).content().doesNotContain("cannot say", "@sha256:");
    stack.run(0, "", "plan --exit-code %s -c %s s".formatted(options, file));
  }

  private static void awaitRevision(int number) {
    soon(() -> assertThat(user.swarm().get(1, "/waggle/v1/stacks/s/revisions")).hasSize(number));
  }

  private static String image() {
    return user.docker("service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Image}}' s_app");
  }
}
