package dev.waggle.agent.adapter.engine.docker;

import static dev.waggle.agent.core.TestTasks.NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.ContainerOwners;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.files.MemoryFiles;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.volume.BindOptions;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.task.TaskState;
import dev.waggle.node.SharedSocket;
import dev.waggle.node.SocketLink;
import dev.waggle.protocol.AssignedTask;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the handling of unusual engine responses. */
class DockerEngineTest {
  private static final String LIST = "GET /containers/json";
  private static final String FAULT = "{\"message\":\"out of luck\"}";

  private final AnsweringEngine answering = new AnsweringEngine();
  private final AssignedTask task = TestTasks.assigned(1, TaskState.RUNNING);
  private final TaskRef ref = TaskRef.of(task);
  private final String name = ContainerName.of(task);
  private DockerEngine engine;

  @BeforeEach
  void connect(@TempDir Path nowhere) {
    engine =
        new DockerEngine(
            EngineClients.of(URI.create("unix:///nowhere"), nowhere).withTransport(answering),
            new MemoryFiles(List.of(), true));
  }

  @AfterEach
  void close() throws IOException {
    engine.close();
  }

  private void shows(String id, String status) {
    answering.answers(
        "GET /containers/" + id + "/json",
        200,
        "{\"Id\":\"" + id + "\",\"State\":{\"Status\":\"" + status + "\",\"Pid\":7}}");
  }

  /** Returns a container list entry with the task's labels. */
  private String labelled(String id, String name) {
    return """
    {"Id":"%s","Names":["/%s"],"State":"running","Status":"Up 2 seconds","Labels":{
      "com.docker.swarm.node.id":"%s","com.docker.swarm.task.id":"%s",
      "com.docker.swarm.task.name":"%s"}}\
    """
        .formatted(id, name, NODE, task.id(), this.name);
  }

  private void lists(String... containers) {
    answering.answers(LIST, 200, "[" + String.join(",", containers) + "]");
  }

  private void make() {
    answering.answers("POST /containers/create", 201, "{\"Id\":\"c1\",\"Warnings\":[]}");
    engine.create(task);
  }

  @Test
  void a_start_that_succeeded_has_not_failed_because_the_check_after_it_did() {
    make();
    answering.answers("POST /containers/c1/start", 204, "");
    answering.answers("GET /containers/c1/json", 500, FAULT);
    assertThatThrownBy(() -> engine.start(task))
        .isInstanceOf(EngineFailure.Unclear.class)
        .hasMessage("out of luck");
    shows("c1", "running");
    assertThat(engine.start(task)).isEqualTo(ContainerView.running("c1", 7));
    assertThat(answering.asked).containsOnlyOnce("POST /containers/c1/start");
  }

  @ParameterizedTest
  @CsvSource({"1.41, true, true", "1.41, false, false", "1.42, true, false"})
  void an_engine_without_create_mountpoint_gets_a_missing_source_as_a_bind(
      String api, boolean creates, boolean isBind) {
    answering.speaks(api);
    answering.answers("GET /info", 200, "{\"NCPU\":1}");
    answering.answers(
        "POST /containers/create", 400, "{\"message\":\"bind source path does not exist\"}");
    String json = "{\"Propagation\":\"rslave\",\"CreateMountpoint\":" + creates + "}";
    Mount mount =
        bind("/srv/new", "/data")
            .withReadOnly(Optional.of(true))
            .withBindOptions(Optional.of(EngineJson.api().fromJson(json, BindOptions.class)));
    AssignedTask db =
        TestTasks.assigned(1, TaskState.RUNNING, ContainerSpec.of("db").withMounts(List.of(mount)));

    assertThatThrownBy(() -> engine.create(db)).isInstanceOf(EngineFailure.Fatal.class);

    assertThat(answering.bodies)
        .last()
        .asString()
        .contains(isBind ? "\"Binds\":[\"/srv/new:/data:ro,rslave\"]" : "\"Source\":\"/srv/new\"")
        .containsOnlyOnce("/srv/new");
  }

  @Test
  void a_full_disk_makes_each_step_wait_and_is_not_filled_again_at_once() {
    String full = "{\"message\":\"write /var/lib/docker/tmp/1: no space left on device\"}";
    answering.answers("POST /images/create", 500, full);
    answering.answers("POST /containers/create", 500, full);
    assertWaitsForDisk(() -> engine.pull(task, _ -> {}));
    assertWaitsForDisk(() -> engine.pull(task, _ -> {}));
    assertThat(answering.asked).containsOnlyOnce("POST /images/create");
    assertWaitsForDisk(() -> engine.create(task));

    make();
    shows("c1", "created");
    answering.answers("POST /containers/c1/start", 500, full);
    assertWaitsForDisk(() -> engine.start(task));
  }

  private static void assertWaitsForDisk(Runnable step) {
    assertThatThrownBy(step::run)
        .isInstanceOf(EngineFailure.Unclear.class)
        .hasMessageStartingWith("waiting for disk space: ");
  }

  @Test
  void a_task_that_mounts_the_engines_socket_gets_the_nodes_before_it_starts(@TempDir Path data)
      throws IOException {
    SharedSocket socket = shared(data);
    AssignedTask tool =
        TestTasks.assigned(
            1,
            TaskState.RUNNING,
            ContainerSpec.of("tool")
                .withMounts(
                    List.of(
                        bind("/data", "/data"), bind("/run/engine.sock", "/var/run/docker.sock"))));
    answering.answers("POST /containers/create", 201, "{\"Id\":\"c1\",\"Warnings\":[]}");
    answering.answers("PUT /containers/c1/archive", 200, "");
    answering.answers("POST /containers/c1/start", 204, "");
    shows("c1", "running");
    engine.create(tool);
    assertThat(answering.bodies)
        .last()
        .asString()
        .contains("\"/data\"", "\"" + socket.directory() + "\"", "\"/run/waggle\"")
        .contains("\"dev.waggle.socket\":\"/var/run/docker.sock\"")
        .containsOnlyOnce("docker.sock")
        .doesNotContain("/run/engine.sock");

    engine.start(tool);
    assertThat(answering.asked)
        .containsSubsequence("PUT /containers/c1/archive", "POST /containers/c1/start");
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(new ByteArrayInputStream(SocketLink.tar(socket, "/var/run/a")))) {
      TarArchiveEntry link = tar.getNextEntry();
      assertThat(link.getName()).isEqualTo("var/run/a");
      assertThat(link.isSymbolicLink()).isTrue();
      assertThat(link.getMode()).isEqualTo(0777);
      assertThat(link.getLinkName()).isEqualTo("/run/waggle/sock");
      assertThat(tar.getNextEntry()).isNull();
    }
  }

  @Test
  void an_engine_that_does_not_see_the_nodes_socket_leaves_its_own_to_containers(@TempDir Path data)
      throws IOException {
    SharedSocket socket = shared(data);
    answering.refuses(socket.directory().toString());
    answering.answers("POST /containers/create", 201, "{\"Id\":\"c1\",\"Warnings\":[]}");
    ContainerSpec tool =
        ContainerSpec.of("tool")
            .withMounts(List.of(bind("/run/engine.sock", "/var/run/docker.sock")));

    engine.create(TestTasks.assigned(1, TaskState.RUNNING, tool));

    assertThat(answering.bodies).last().asString().contains("/run/engine.sock");
  }

  /** Substitutes the node's socket for the engine's, /run/engine.sock. */
  private SharedSocket shared(Path data) throws IOException {
    SharedSocket socket = new SharedSocket(data, Path.of("/run/engine.sock"));
    Files.createDirectory(socket.directory());
    engine.shareSocket(socket);
    return socket;
  }

  private static Mount bind(String source, String target) {
    return new Mount(
        Optional.of("bind"),
        Optional.of(source),
        Optional.of(target),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Extra.NONE);
  }

  @Test
  void a_refused_start_is_final_only_if_nothing_runs() {
    make();
    answering.answers("POST /containers/c1/start", 500, FAULT);
    shows("c1", "running");
    assertThat(engine.start(task)).isEqualTo(ContainerView.running("c1", 7));
    shows("c1", "created");
    assertThatThrownBy(() -> engine.start(task))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessage("starting container failed: out of luck");
  }

  @Test
  void a_container_that_is_still_being_made_is_waited_for_and_somebody_elses_is_not() {
    answering.answers("POST /containers/create", 409, "{\"message\":\"the name is in use\"}");
    lists();
    assertThatThrownBy(() -> engine.create(task)).isInstanceOf(EngineFailure.Unclear.class);
    shows(name, "running");
    assertThatThrownBy(() -> engine.create(task))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessage("the name is in use");
    lists(labelled("c1", name));
    shows("c1", "created");
    assertThat(engine.create(task).id()).isEqualTo("c1");
  }

  @ParameterizedTest
  @CsvSource({
    "unauthorized, unauthorized",
    "Get https://cdn.example/blob?Signature=abc failed, Get https://cdn.example/blob?… failed"
  })
  void without_an_image_the_task_says_why_the_pull_failed(String error, String shown) {
    answering
        .answers("POST /images/create", 500, "{\"message\":\"" + error + "\"}")
        .answers("POST /containers/create", 404, "{\"message\":\"No such image: alpine\"}");
    engine.pull(task);
    assertThatThrownBy(() -> engine.create(task))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessage("No such image: alpine: the pull failed: " + shown);
  }

  @Test
  void a_pull_that_the_engines_shutdown_ends_is_tried_again() {
    answering.answers(
        "POST /images/create", 200, "{\"errorDetail\":{\"message\":\"context canceled\"}}");
    assertThatThrownBy(() -> engine.pull(task)).isInstanceOf(EngineFailure.Unclear.class);
  }

  @Test
  void an_image_that_was_pruned_after_its_pull_is_pulled_again() {
    answering.answers("POST /images/create", 200, "");
    engine.pull(task);
    assertThatThrownBy(() -> engine.create(task)).isInstanceOf(EngineFailure.Unclear.class);
  }

  @Test
  void no_registry_is_asked_for_a_reserved_name() {
    engine.pull(TestTasks.assigned(1, TaskState.RUNNING, ContainerSpec.of("waggle.invalid/web:1")));
    assertThat(answering.asked).doesNotContain("POST /images/create");
  }

  @Test
  void a_pruned_stored_image_that_another_task_has_brought_back_fails_no_task() {
    String image = "waggle.invalid/web:" + "0".repeat(32);
    AssignedTask stored = TestTasks.assigned(1, TaskState.RUNNING, ContainerSpec.of(image));
    answering
        .answers("GET /images/" + image + "/json", 200, "{}")
        .answers("POST /containers/create", 404, "{\"message\":\"No such image: web\"}");
    engine.pull(stored);
    assertThatThrownBy(() -> engine.create(stored)).isInstanceOf(EngineFailure.Unclear.class);
  }

  @Test
  void a_container_whose_start_got_no_answer_is_not_created_again() {
    answering
        .answers("POST /containers/create", 201, "{\"Id\":\"c1\"}")
        .answers("POST /containers/c1/start", 503, FAULT);
    engine.create(task);
    assertThatThrownBy(() -> engine.start(task)).isInstanceOf(EngineFailure.Temporary.class);
    lists();
    assertThatThrownBy(() -> engine.create(task)).isInstanceOf(EngineFailure.Fatal.class);
  }

  @Test
  void the_refusal_of_a_repeated_start_does_not_prove_that_the_first_never_ran() {
    make();
    answering.answers("POST /containers/c1/start", 503, FAULT);
    assertThatThrownBy(() -> engine.start(task)).isInstanceOf(EngineFailure.Temporary.class);
    shows("c1", "created");
    answering.answers("POST /containers/c1/start", 409, FAULT);
    assertThatThrownBy(() -> engine.start(task)).isInstanceOf(EngineFailure.Fatal.class);

    answering.answers("GET /containers/c1/json", 404, FAULT);
    lists();
    assertThatThrownBy(() -> engine.create(task)).isInstanceOf(EngineFailure.Fatal.class);
    assertThat(answering.asked).containsOnlyOnce("POST /containers/create");
  }

  @Test
  void a_repeated_create_asks_for_no_second_container() {
    make();
    shows("c1", "created");
    assertThat(engine.create(task).id()).isEqualTo("c1");
    assertThat(answering.asked).containsOnlyOnce("POST /containers/create");
  }

  @Test
  void a_repeated_removal_waits_for_the_first() {
    make();
    shows("c1", "removing");
    answering.answers("DELETE /containers/c1", 409, "{\"message\":\"already in progress\"}");
    assertThatThrownBy(() -> engine.remove(ref, StopRule.DEFAULT))
        .isInstanceOf(EngineFailure.Unclear.class);

    answering.answers("GET /containers/c1/json", 404, FAULT);
    lists();
    engine.remove(ref, StopRule.DEFAULT);
    assertThat(answering.asked).containsOnlyOnce("DELETE /containers/c1");
  }

  @Test
  void the_successor_of_a_pruned_container_is_found_though_its_create_got_no_answer() {
    engine.restoreContainerId(ref, "pruned");
    String second =
        """
        {"Id":"c2","State":{"Status":"created"},"Config":{"Labels":{"%s":"%s"}}}\
        """
            .formatted(ContainerName.TASK_LABEL, task.id());
    answering
        .answers("POST /containers/create", 409, FAULT)
        .answers("GET /containers/" + name + "/json", 200, second)
        .answers("GET /containers/c2/json", 200, second);
    lists(labelled("c2", name));
    assertThat(engine.create(task).id()).isEqualTo("c2");
  }

  @Test
  void a_start_during_a_prune_waits_for_its_end_and_then_misses_the_container() {
    answering
        .answers("POST /containers/create", 201, "{\"Id\":\"c1\"}")
        .answers("POST /containers/c1/start", 409, "{\"message\":\"is marked for removal\"}");
    engine.create(task);
    shows("c1", "removing");
    assertThatThrownBy(() -> engine.start(task)).isInstanceOf(EngineFailure.Unclear.class);
    answering.answers("GET /containers/c1/json", 404, FAULT);
    lists();
    assertThatThrownBy(() -> engine.start(task)).isInstanceOf(EngineFailure.Missing.class);
    assertThat(engine.create(task).phase()).isEqualTo(Phase.CREATED);
  }

  @Test
  void an_answer_to_create_that_cannot_be_read_is_asked_for_again() {
    answering.answers("POST /containers/create", 201, "{\"Id\":");
    assertThatThrownBy(() -> engine.create(task)).isInstanceOf(EngineFailure.Unclear.class);
  }

  /** A proxy in front of a starting engine may send such responses. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          404 | {"message":"page not found"}
          200 | ''
          200 | {}
          200 | null
          """)
  void an_answer_that_lists_nothing_does_not_say_that_there_is_no_container(
      int status, String body) {
    lists(labelled("c1", name));
    shows("c1", "running");
    assertThat(engine.inspect(ref)).isPresent();
    answering.answers(LIST, status, body);
    answering.answers("GET /containers/c1/json", 404, "{\"message\":\"page not found\"}");
    assertThatThrownBy(() -> engine.inspect(ref)).isInstanceOf(EngineFailure.Unclear.class);
    assertThatThrownBy(() -> engine.runningTasks(NODE)).isInstanceOf(EngineFailure.Unclear.class);
    assertThatThrownBy(() -> engine.remove(ref, StopRule.DEFAULT))
        .isInstanceOf(EngineFailure.Unclear.class);
  }

  @Test
  void an_engine_that_does_not_say_what_it_has_is_none_without_processors() {
    answering.answers("GET /info", 200, "{}");
    assertThatThrownBy(engine::describe).isInstanceOf(EngineFailure.Unclear.class);
    answering.answers("GET /info", 200, "{\"NCPU\":2,\"MemTotal\":1024}");
    assertThat(engine.describe().nanoCpus()).isEqualTo(2_000_000_000L);
  }

  @Test
  void what_only_has_the_labels_of_a_task_is_somebodys_own() {
    lists(labelled("copy", "eager_lamarr"));
    shows("copy", "running");
    assertThat(engine.inspect(ref)).isEmpty();
    assertThat(engine.tasksOf(NODE)).isEmpty();
    assertThat(engine.runningTasks(NODE)).isEmpty();
    assertThat(engine.tasksOfOtherNodes(new NodeId("f".repeat(25)))).isEmpty();
    engine.remove(ref, StopRule.DEFAULT);
    assertThat(answering.asked).allMatch(request -> request.startsWith("GET"));
    lists(labelled("copy", "eager_lamarr"), labelled("c1", name));
    shows("c1", "running");
    assertThat(engine.inspect(ref)).contains(ContainerView.running("c1", 7));
    assertThat(engine.runningTasks(NODE)).containsExactly(Map.entry(task.id(), true));
    lists(labelled("c1", name).replace("2 seconds", "3 minutes (unhealthy)"));
    assertThat(engine.runningTasks(NODE)).containsExactly(Map.entry(task.id(), false));
    lists(labelled("c1", name).replace("\"running\"", "\"exited\""));
    assertThat(engine.runningTasks(NODE)).isEmpty();
  }

  @Test
  void a_container_that_was_renamed_by_hand_is_found_by_the_id_that_was_kept() {
    lists(labelled("copy", "eager_lamarr"), labelled("c1", "mine"));
    shows("c1", "running");
    engine.restoreContainerId(ref, "c1");
    assertThat(engine.inspect(ref)).contains(ContainerView.running("c1", 7));
    engine.restoreContainerId(ref, "c2");
    assertThat(engine.tasksOf(NODE)).as("found before").containsExactly(task.id());
  }

  @Test
  void who_is_given_the_name_of_a_tasks_container_is_not_the_tasks() {
    lists(labelled("c1", name));
    shows("c1", "running");
    assertThat(engine.inspect(ref)).isPresent();
    answering.answers("GET /containers/c1/json", 404, "{}");
    lists(labelled("copy", name));
    shows("copy", "running");
    isLeftAlone();
  }

  @Test
  void who_has_name_and_labels_of_a_task_from_an_image_is_not_the_tasks() {
    lists(labelled("copy", name).replaceFirst("\\{", "{\"ImageID\":\"sha256:1\","));
    shows("copy", "running");
    answering.answers(
        "GET /images/sha256:1/json",
        200,
        "{\"Config\":{\"Labels\":{\"com.docker.swarm.task.id\":\"" + task.id() + "\"}}}");
    isLeftAlone();
    isLeftAlone(); // also once the task is forgotten
  }

  @Test
  void the_labels_of_images_are_cached_up_to_a_limit() {
    for (int n = 0; n <= ContainerOwners.MAX_IMAGES + 1; n++) {
      String image = "sha256:" + n % (ContainerOwners.MAX_IMAGES + 1);
      lists(labelled("c1", name).replaceFirst("\\{", "{\"ImageID\":\"" + image + "\","));
      answering.answers(
          "GET /images/" + image + "/json",
          200,
          "{\"Config\":{\"Labels\":{\"com.docker.swarm.task.id\":\"" + task.id() + "\"}}}");
      assertThat(engine.tasksOf(NODE)).isEmpty();
      assertThat(engine.tasksOf(NODE)).isEmpty();
    }
    assertThat(answering.asked).filteredOn(request -> request.contains("/sha256:0/")).hasSize(2);
  }

  @Test
  void an_image_that_cannot_be_checked_hides_its_container_only() {
    lists(labelled("c1", name).replaceFirst("\\{", "{\"ImageID\":\"sha256:1\","));
    answering.answers("GET /images/sha256:1/json", 500, FAULT);
    assertThat(engine.tasksOf(NODE)).isEmpty();
    assertThatThrownBy(() -> engine.inspect(ref)).isInstanceOf(EngineFailure.Unclear.class);
  }

  private void isLeftAlone() {
    assertThat(engine.inspect(ref)).isEmpty();
    assertThat(engine.tasksOf(NODE)).isEmpty();
    engine.remove(ref, StopRule.DEFAULT);
    assertThat(answering.asked).allMatch(request -> request.startsWith("GET"));
  }

  private void logsWith(String driver, String options) {
    answering.answers(
        "GET /containers/c1/json",
        200,
        """
        {"Id":"c1","State":{"Status":"created","StartedAt":"2026-01-02T03:04:05Z"},
         "HostConfig":{"LogConfig":{"Type":"%s","Config":{%s}}}}\
        """
            .formatted(driver, options));
    answering.answers("DELETE /containers/c1", 204, "");
  }

  @Test
  void a_log_without_a_limit_gets_one_and_only_the_first_container_is_made_twice() {
    logsWith("json-file", "");
    make();
    engine.create(TestTasks.assigned(2, TaskState.RUNNING));

    assertThat(answering.asked).containsOnlyOnce("DELETE /containers/c1");
    assertThat(answering.bodies)
        .map(body -> body.contains("{\"max-file\":\"5\",\"max-size\":\"20m\"}"))
        .containsExactly(false, true, true);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "json-file|\"max-size\":\"1g\",\"max-file\":\"3\"|2000000000",
        "local|''|80000000",
        "journald|''|"
      })
  void the_engines_own_limit_or_driver_stays(String driver, String options, @Nullable Long kept) {
    logsWith(driver, options);
    make();

    assertThat(answering.bodies).singleElement().asString().doesNotContain("max-size");
    assertThat(engine.rotation(ref).map(it -> it.keptBytes())).isEqualTo(Optional.ofNullable(kept));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"''|1", "\"max-size\":\"20m\"|0"})
  void a_container_whose_create_got_no_answer_is_made_again_if_it_lacks_a_limit(
      String options, int removals) {
    logsWith("json-file", options);
    lists(labelled("c1", name));
    answering.answers("POST /containers/create", 409, "{\"message\":\"name in use\"}");
    engine.create(task);

    assertThat(answering.asked).filteredOn("DELETE /containers/c1"::equals).hasSize(removals);
    assertThat(answering.bodies).filteredOn(body -> body.contains("max-size")).hasSize(removals);
  }
}
