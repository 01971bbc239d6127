package dev.waggle.cli.migrate;

import static dev.waggle.cli.migrate.Recorded.here;
import static dev.waggle.cli.migrate.Recorded.joined;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.testing.DiskWatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The plans for two recorded Docker swarms. {@code ImportIT} carries them out on a real node. */
class ImportPlanTest {
  private Inventory docker;

  @BeforeEach
  void reads_the_recording() throws Exception {
    docker = Recorded.docker(28, UnaryOperator.identity());
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 28})
  void each_object_has_a_step_in_the_order_of_its_dependencies(int engine) throws Exception {
    docker = Recorded.docker(engine, UnaryOperator.identity());

    assertThat(plan().stream().map(ImportPlanTest::row))
        .startsWith(
            "update swarm settings: task history limit, certificate expiry",
            "later node host1: has not joined; in Docker: manager, active",
            "later node host2: has not joined; in Docker: worker, active",
            "create network front: overlay 10.90.0.0/22",
            "create network double: overlay 10.92.0.0/24 10.93.0.0/24",
            "create network idle: bridge",
            "create network lan: bridge 172.28.0.0/24")
        .endsWith(
            "create network vault: overlay 10.91.0.0/24",
            "create config account: ",
            "create config shop_page: ",
            "same secret token: ",
            "create service agent: global",
            "create service legacy: 1 replica",
            "create service migrate: 2 completions, stopped",
            "create service once: 1 replica, stopped",
            "create service pinned: 1 replica",
            "create service private: 0 replicas",
            "create service shop_db: 1 replica, stopped",
            "create service shop_web: 3 replicas",
            "create service sweep: global-job, stopped",
            "create service wide: 0 replicas");
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 28})
  void no_id_of_dockers_swarm_is_left_in_a_service_once_its_machine_has_joined(int engine)
      throws Exception {
    docker = Recorded.docker(engine, UnaryOperator.identity());
    Node second = joined(docker, "host2", Role.WORKER);
    String all =
        json(
            plan(here(docker, List.of(second))).stream()
                .flatMap(step -> step.service().stream())
                .toList());

    assertThat(all.replace(second.key(), "")).doesNotContainPattern("[a-z0-9]{25}");
    assertThat(all)
        .contains("node.id==" + second.id(), "\"CredentialSpec\":{\"Config\":\"account\"");
    assertThat(References.networks(spec("legacy"))).containsExactly("vault");
  }

  @Test
  void a_stopped_service_has_no_place_for_a_task_and_starts_as_it_was() {
    for (Service old : docker.services()) {
      ServiceSpec stopped =
          StoppedServices.stop(old.spec(), old.endpoint(), Map.of(StoppedServices.VOLUMES, "a"));

      assertThat(stopped.modeOrDefault().wantedTasks()).isZero();
      assertThat(docker.nodes())
          .noneMatch(
              node -> !StoppedServices.isScalable(stopped) && Constraints.allow(stopped, node));
      assertThat(Differences.between(old.spec(), StoppedServices.start(stopped))).isEmpty();
    }
  }

  @Test
  void a_count_that_the_operator_has_set_since_is_kept() throws Exception {
    assertThat(StoppedServices.start(spec("shop_web").withReplicas(7)).replicas()).isEqualTo(7);
  }

  @Test
  void a_port_that_docker_chose_is_claimed_and_an_interrupted_claim_is_finished() throws Exception {
    assertThat(
            StoppedServices.ports(spec("shop_web")).stream().map(StoppedServices::publishedPortKey))
        .containsExactlyInAnyOrder("8080/tcp", "30000/tcp");
    Inventory here = here(docker, List.of(), created("shop_web"));

    assertThat(step(plan(here), "shop_web").action()).isEqualTo(Action.START);
    assertThat(step(new ImportPlan(docker, true, false).steps(here), "shop_web").hasChanges())
        .isFalse();
  }

  @Test
  void a_service_with_a_volume_starts_only_where_its_data_is() throws Exception {
    Node first = joined(docker, "host1", Role.MANAGER);
    Node second = joined(docker, "host2", Role.MANAGER);

    assertThat(said(start(List.of(second), "shop_db"))).contains("waits", "until host1 has joined");
    assertThat(said(start(List.of(first, second), "shop_db")))
        .contains(
            "waits", "empty ones on host2", "--constraint-add node.id==" + first.id() + " shop_db");
    assertThat(start(List.of(first, joined(docker, "host2", Role.WORKER)), "shop_db").action())
        .isEqualTo(Action.START);
  }

  /** Its replicas would all start on the other hosts, and share one volume there. */
  @Test
  void a_host_with_data_that_takes_no_tasks_holds_the_start_back() throws Exception {
    Node host = joined(docker, "host1", Role.MANAGER);
    Node paused = host.withSpec(host.spec().withAvailability(Availability.PAUSE));

    assertThat(start(List.of(paused), "shop_db").action()).isEqualTo(Action.WAITS);
  }

  @Test
  void a_secret_is_copied_without_a_program_of_the_image_and_a_failure_costs_no_copy(
      @TempDir Path dir) throws Exception {
    Path mounted = Files.createDirectories(dir.resolve("data root/mounts/secrets"));
    Files.writeString(mounted.resolve(docker.secrets().getFirst().key()), "s3\0cret");
    String line =
        PayloadSteps.secretCopySteps(docker).getFirst().notes().stream()
            .filter(note -> note.startsWith(" "))
            .findFirst()
            .orElseThrow();
    String engine = "docker() { [ $1 = inspect ] && echo \"$PWD/data root/hostname\"; };";

    assertThat(typed(dir, "docker() { false; };" + line)).isNotZero();
    assertThat(dir.resolve("token.secret")).doesNotExist();
    assertThat(typed(dir, engine + line)).isZero();
    assertThat(typed(dir, "docker() { false; };" + line)).isNotZero();
    assertThat(dir.resolve("token.secret")).hasContent("s3\0cret");
  }

  private static int typed(Path directory, String line) throws Exception {
    return new ProcessBuilder("sh", "-c", line).directory(directory.toFile()).start().waitFor();
  }

  @Test
  void registry_credentials_are_mentioned_once_for_all_services() throws Exception {
    docker = edited("\"Image\":\"busybox", "\"Image\":\"team/busybox");

    assertThat(plan()).noneMatch(step -> said(step).contains("registry"));
    assertThat(ServiceNotes.credentialsNote(plan()))
        .hasSize(2)
        .last()
        .asString()
        .contains(" private", " shop_db", "--with-registry-auth");
    assertThat(ServiceNotes.credentialsNote(List.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"migrate", "sweep", "once"})
  void what_has_run_to_its_end_starts_only_by_name(String name) throws Exception {
    assertThat(StartPlan.of(here(docker, List.of(), created(name)), List.of()))
        .singleElement()
        .matches(step -> !step.hasChanges());
    assertThat(start(List.of(), name).action()).isEqualTo(Action.START);
  }

  @Test
  void a_stack_names_its_services_and_a_wrong_name_starts_nothing() throws Exception {
    Inventory here = here(docker, List.of(), created("shop_web"), created("once"));

    assertThat(StartPlan.of(here, List.of("shop")).stream().map(ImportPlanTest::row))
        .containsExactly("start service shop_web: 3 replicas");
    assertThatThrownBy(() -> StartPlan.of(here, List.of("shop", "shpo")))
        .hasMessageContaining("shpo");
  }

  @Test
  void a_service_that_differs_stays_and_no_value_of_its_environment_is_shown() throws Exception {
    Service own = docker.service("shop_web").orElseThrow();
    String changed =
        json(References.byName(own.spec(), docker).withReplicas(5)).replace("hunter2", "hunter3");
    own = own.withSpec(EngineJson.api().fromJson(changed, ServiceSpec.class));
    Step step = step(plan(here(docker, List.of(), own)), "shop_web");

    assertThat(step.hasChanges()).isFalse();
    assertThat(step.notes())
        .containsExactly(
            "Mode.Replicated.Replicas is 5 here, 3 in Docker",
            "TaskTemplate.ContainerSpec.Env differs");
  }

  @Test
  void another_notation_is_no_difference() {
    assertThat(
            Differences.between(
                Map.of("Env", List.of("A", "B"), "Args", List.of("a", "b")),
                Map.of(
                    "Env", List.of("B", "A"), "Args", List.of("b", "a"), "NoNewPrivileges", false)))
        .containsExactly("Args differs");
  }

  @Test
  void a_port_or_a_subnet_that_is_taken_here_is_refused() throws Exception {
    Service other = created("shop_web");
    Inventory here = here(docker, List.of(), other.withSpec(other.spec().withName("other")));
    assertThat(said(step(plan(here), "shop_web"))).contains("refused", "other has port");

    // This swarm's ingress is in use, so it stays, on the subnet of one of Docker's networks.
    assertThat(step(plan(here), "front").action()).isEqualTo(Action.DIFFERS);
    assertThat(said(step(plan(here), "shop_default"))).contains("refused", "--new-subnets");
    List<Step> renumbered = new ImportPlan(docker, false, true).steps(here);
    assertThat(sent(step(renumbered, "shop_default")))
        .contains("shop_default")
        .doesNotContain("10.0.");
    assertThat(sent(step(renumbered, "vault"))).contains("10.91.0.128/25", "10.91.0.254");
  }

  @Test
  void a_node_gets_its_labels_but_is_never_drained() throws Exception {
    docker = edited("\"Availability\":\"active\"", "\"Availability\":\"drain\"");
    Step step = step(plan(here(docker, List.of(joined(docker, "host2", Role.MANAGER)))), "host2");

    assertThat(sent(step)).contains("\"disk\":\"ssd\"", "\"active\"", "\"manager\"");
    assertThat(step.notes())
        .contains("  docker node update --availability drain " + "0".repeat(20) + "host2");
  }

  /** Nothing is lost without a word: each row changes the recording, and finds the word. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "Image"|"Image"|idle|only in tasks
          "Image"|"Image"|pinned|Change its stack file
          "Image"|"Image"|settings|--dispatcher-heartbeat 20000ms
          "AutoLockManagers":false|"AutoLockManagers":true|settings|--autolock
          "CAConfig":{|"CAConfig":{"ExternalCAs":[{"URL":"https://ca/s"}],|settings|url=https://ca/s
          "DataPathPort":4789|"DataPathPort":7789|settings|--data-path-port 7789
          "TaskDefaults":{}|"TaskDefaults":{"LogDriver":{"Name":"gelf"}}|settings|default log driver
          "Isolation"|"Devices":["a"],"Isolation"|agent|no effect: Devices
          "Hostname":"host1"|"Hostname":"host2"|pinned|several nodes have the host name host2
          node.id==|node.id==x|pinned|names no node
          "ServiceStatus"|"UpdateStatus":{"State":"paused"},"ServiceStatus"|agent|has not completed
          ZONE=eu|ZONE={{.Node.ID}}|shop_web|each node has a new id
          "ContainerID"|"Other"|shop_db|where its volumes are
          "Driver":"overlay"|"Driver":"weave"|vault|plugins are not supported
          """)
  void what_is_not_copied_is_said(String from, String to, String name, String words)
      throws Exception {
    docker = edited(from, to);

    assertThat(said(step(plan(), name))).contains(words);
  }

  @Test
  void a_cluster_volume_comes_before_its_service_which_stays_stopped() throws Exception {
    String volumes =
        """
        "/volumes":{"Volumes":[{"Name":"own","Status":{"size":1}},{"Name":"disk","Driver":"csi",
          "ClusterVolume":{"ID":"%s","Spec":{"Group":"g","Secrets":[{"Secret":"%s"}]}}}]},"/secrets":\
        """;
    for (String secret : List.of(docker.secret("token").orElseThrow().key(), "gone")) {
      docker =
          Recorded.docker(
              28,
              text ->
                  text.replace("\"/secrets\":", volumes.formatted("v".repeat(25), secret))
                      .replaceAll(
                          "\"Type\":\"volume\",\"Source\":\"\\w+\"",
                          "\"Type\":\"cluster\",\"Source\":\"group:g\""));
      assertThat(docker.volumes()).hasSize(1);
      assertThat(said(step(plan(), "shop_db")))
          .contains(secret.equals("gone") ? "for volume disk" : "Docker must have released");
    }
  }

  @Test
  void a_secret_has_the_lines_that_fetch_and_create_it() throws Exception {
    Inventory without = here(edited("\"/secrets\":", "\"/secrets\":[],\"unused\":"), List.of());

    assertThat(step(plan(without), "token").notes())
        .containsExactly(
            "  docker secret create -l 'owner=Zoë'\\''s team' --template-driver golang token token.secret");
    assertThat(row(step(plan(without), "shop_db"))).endsWith("for secret token");
    assertThat(said(PayloadSteps.secretCopySteps(docker).getFirst()))
        .contains("on host1", " shop_db.1.", " token.secret");
    assertThat(Text.quoted("a\n'$(b)\u001b")).isEqualTo("$'a\\u000a\\'$(b)\\u001b'");
    assertThat(Text.printable("a\u202e\u2028")).isEqualTo("a\\u202e\\u2028");
  }

  @Test
  void the_wrong_swarms_are_refused_before_anything_is_planned() throws Exception {
    assertThatThrownBy(() -> plan(docker)).hasMessageContaining("this swarm itself");
    Inventory onDockersEngine = edited(docker.swarm().id(), "other");
    assertThatThrownBy(() -> plan(onDockersEngine)).hasMessageContaining("still in Docker's swarm");
    assertThatThrownBy(() -> edited("\"ControlAvailable\":true", "\"ControlAvailable\":false"))
        .hasMessageContaining("is not a manager");
    assertThatThrownBy(() -> edited("\"/configs\"", "\"/other\"")).hasMessageContaining("/configs");
  }

  @Test
  void a_saved_file_survives_a_power_cut(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("swarm.json");
    DiskWatch.Action save =
        () ->
            assertThatNoException()
                .isThrownBy(() -> InventoryFile.save(docker, Instant.EPOCH, file));
    assertThat(DiskWatch.during(directory, save)).endsWith("force .");
  }

  @Test
  void a_file_is_private_whole_and_never_overwritten(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("swarm.json");
    InventoryFile.save(docker, Instant.EPOCH, file);

    assertThat(InventoryFile.load(file).inventory()).isEqualTo(docker);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThatThrownBy(() -> InventoryFile.save(docker, Instant.EPOCH, file))
        .hasMessageContaining("exists");
    String whole = Files.readString(file);
    for (String text :
        List.of(
            "", "{}", "[]", whole.substring(0, 999), whole.replace("Import\":1", "Import\":2"))) {
      Files.writeString(file, text);
      assertThatThrownBy(() -> InventoryFile.load(file)).isInstanceOf(Failure.class);
    }
  }

  private static Inventory edited(String from, String to) throws Exception {
    return Recorded.docker(28, text -> text.replace(from, to));
  }

  private List<Step> plan() {
    return plan(here(docker, List.of()));
  }

  private List<Step> plan(Inventory here) {
    return new ImportPlan(docker, false, false).steps(here);
  }

  private ServiceSpec spec(String name) {
    return step(plan(), name).service().orElseThrow();
  }

  private Service created(String name) {
    return docker.service(name).orElseThrow().withSpec(spec(name));
  }

  private Step start(List<Node> nodes, String name) {
    return step(StartPlan.of(here(docker, nodes, created(name)), List.of(name)), name);
  }

  private static Step step(List<Step> steps, String name) {
    return steps.stream()
        .filter(step -> step.subject().name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static String row(Step step) {
    return Text.word(step.action()) + " " + step.subject() + ": " + step.summary();
  }

  private static String said(Step step) {
    return row(step) + " " + String.join(" ", step.notes());
  }

  private static String sent(Step step) {
    return json(step.writes().stream().map(Step.Write::body).toList());
  }

  private static String json(Object value) {
    return EngineJson.api().toJson(value);
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.168.0.", "10.89.0."})
  void a_subnet_that_is_too_far_from_the_first_is_left_out(String far) throws Exception {
    docker = Recorded.docker(28, text -> text.replace("10.93.0.", far));
    assertThat(row(step(plan(), "double"))).endsWith("overlay 10.92.0.0/24");
    assertThat(said(step(plan(), "double"))).contains(far + "0/24 is left out");
  }

  @Test
  void a_network_that_the_setting_has_encrypted_is_the_same() throws Exception {
    NetworkInspect network = docker.network("shop_default").orElseThrow();
    Inventory here =
        Recorded.here(
            docker,
            network.withId("own").withOptions(Optional.of(Map.of("encrypted", ""))),
            List.of());

    assertThat(step(plan(here), "shop_default").action()).isEqualTo(Action.SAME);
  }

  @Test
  void a_service_waits_for_a_network_that_is_refused() throws Exception {
    docker = Recorded.docker(28, text -> text.replace("10.92.0.0/24", "172.30.0.0/30"));
    assertThat(row(step(plan(), "wide"))).isEqualTo("waits service wide: for network double");
  }

  @Test
  void a_secret_with_a_driver_is_created_and_not_fetched() throws Exception {
    Inventory without = here(edited("\"/secrets\":", "\"/secrets\":[],\"unused\":"), List.of());
    docker =
        edited(
            "\"Name\":\"token\",\"Labels\"",
            "\"Driver\":{\"Name\":\"vault\"},\"Name\":\"token\",\"Labels\"");

    assertThat(step(plan(without), "token").action()).isEqualTo(Step.Action.CREATE);
    assertThat(PayloadSteps.secretCopySteps(docker)).isEmpty();
  }
}
