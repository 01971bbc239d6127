package dev.waggle.agent.adapter.engine.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountBuilder;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.data.DataGuard;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.protocol.data.DataReport.VolumeCopy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a real engine's reports of local data, and the data guards of tasks. */
class DataEngineIT {
  private static final String WITH_VOLUMES = "with-volumes";
  private static final AtomicInteger TASKS = new AtomicInteger();
  private static LocalDockerd dockerd;
  private static DockerEngine engine;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(LocalDockerd.missing().isEmpty(), () -> LocalDockerd.missing().get());
    dockerd = LocalDockerd.startWithOwn("hidden");
    engine = new DockerEngine(dockerd.address(), dockerd.directory());
    sh(
        "mkdir image/db; touch image/db/seed; tar -C image -c . | docker import -c 'VOLUME /db/ /covered' - "
            + WITH_VOLUMES);
  }

  @AfterAll
  static void stop() throws Exception {
    if (dockerd != null) {
      sh("docker ps -q | xargs -r docker kill");
      engine.close();
      dockerd.close();
    }
  }

  private static String sh(String script) throws Exception {
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-ec", script).directory(dockerd.directory().toFile());
    shell
        .environment()
        .putAll(Map.of("DOCKER_HOST", dockerd.address().toString(), "IMAGE", LocalDockerd.IMAGE));
    Process process = shell.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private static String path(String name) {
    return dockerd.directory() + "/" + name;
  }

  private static void compose(String project, String service, String mount) throws Exception {
    sh(
        "docker run -d --network none --name %1$s-%2$s -l com.docker.compose.project=%1$s -l com.docker.compose.service=%2$s -v %3$s $IMAGE sleep 600"
            .formatted(project, service, mount));
  }

  private static Mount mount(String source, String target) {
    return MountBuilder.builder()
        .type(Optional.of(source.startsWith("/") ? "bind" : "volume"))
        .source(Optional.of(source))
        .target(Optional.of(target))
        .extra(Extra.NONE)
        .build();
  }

  private static AssignedTask task(String image, Mount... mounts) {
    AssignedTask task =
        TestTasks.assigned(
            TASKS.incrementAndGet(),
            TaskState.RUNNING,
            ContainerSpec.of(image)
                .withCommand(List.of("sleep", "600"))
                .withStopSignal(Optional.of("SIGKILL"))
                .withLabels(Optional.of(Map.of(Labels.STACK, "shop")))
                .withMounts(List.of(mounts)));
    return task.withServiceName("shop_db").withTask(task.task().withSlot(1));
  }

  private static AssignedTask guarded(Mount mount) throws Exception {
    List<String> keys = List.of(LocalData.of("shop_db", mount, 1).orElseThrow().key());
    // An id is never pulled.
    String image = sh("docker images -q --no-trunc $IMAGE");
    return task(image, mount).withData(Optional.of(new DataGuard(keys, keys, false, false)));
  }

  private static ContainerView run(AssignedTask task) {
    engine.create(task);
    ContainerView view = engine.start(task);
    assertThat(view.phase()).isEqualTo(ContainerView.Phase.RUNNING);
    return view;
  }

  private static void waits(Runnable step, String why) {
    assertThatThrownBy(step::run)
        .isInstanceOf(EngineFailure.Unclear.class)
        .hasMessageStartingWith(why);
  }

  @Test
  void a_report_has_what_the_query_names() throws Exception {
    sh(
        "docker volume create blog_new; docker volume create -o type=tmpfs -o device=tmpfs blog_tmp; docker run --rm -v blog_db:/d -v other:/o $IMAGE touch /d/row");
    compose("a", "volume", "blog_db:/d:ro");
    compose("a", "bind", path("blog/media") + ":/m");
    compose("a", "unrelated", "other:/o");
    compose("blog", "stopped", "/anonymous");
    sh("docker kill blog-stopped; docker wait blog-stopped");

    DataReport report =
        engine.report(
            new DataQuery(
                List.of("blog_", "blog_tmp"),
                List.of(path("blog")),
                List.of(WITH_VOLUMES, "absent", "NoName"),
                List.of("blog")));

    assertThat(report.volumes())
        .containsExactly(
            new VolumeCopy("blog_db", false, false), new VolumeCopy("blog_new", true, false));
    assertThat(report.remoteVolumes()).containsExactly("blog_tmp");
    assertThat(report.imageVolumes()).isEqualTo(Map.of(WITH_VOLUMES, List.of("/covered", "/db")));
    assertThat(report.containers())
        .extracting(DataUser::name)
        .containsExactlyInAnyOrder("a-volume", "a-bind", "blog-stopped");
    assertThat(report.containers())
        .contains(
            new DataUser(
                "a-volume",
                true,
                "",
                "a",
                "volume",
                List.of(new UsedMount("blog_db", "/d", false, false))))
        .anyMatch(user -> !user.running() && user.mounts().getFirst().anonymous());
  }

  @Test
  void a_path_that_only_the_engine_sees_is_found() throws Exception {
    sh("docker run --rm -v $PWD/hidden/db:/d $IMAGE touch /d/row; test ! -e hidden/db");
    String containers = sh("docker ps -aq");
    List<String> paths =
        List.of(
            path("hidden/db"), path("hidden/db/no/such"), path("nowhere"), path("image.tar/below"));

    List<HostPath> found =
        engine.report(new DataQuery(List.of(), paths, List.of(), List.of())).paths();

    assertThat(found)
        .extracting(HostPath::content)
        .containsExactly(Content.FILLED, Content.MISSING, Content.MISSING, Content.MISSING);
    assertThat(found.get(1).anchor()).isEqualTo(path("hidden/db"));
    assertThat(sh("docker ps -aq")).isEqualTo(containers);
  }

  @Test
  void a_task_waits_for_its_volume_and_creates_nothing() throws Exception {
    AssignedTask task = guarded(mount("lost", "/d"));
    waits(() -> engine.pull(task), "pinned volume lost is gone from this node");
    waits(() -> engine.create(task), "pinned volume lost is gone from this node");
    assertThat(sh("docker volume ls -q")).doesNotContain("lost");
    sh("docker volume create lost");
    run(task);
  }

  @Test
  void a_task_waits_for_its_path_before_the_create_and_before_the_start() throws Exception {
    AssignedTask task = guarded(mount(path("rows"), "/d"));
    String why = "pinned path " + path("rows") + FrozenText.DATA_GONE.text();
    waits(() -> engine.create(task), why);
    sh("mkdir rows");
    engine.create(task);
    sh("rmdir rows");
    waits(() -> engine.start(task), why);
    sh("mkdir rows");
    run(task);
  }

  @ParameterizedTest
  @CsvSource({"shop,postgres", "checkout,db"})
  void a_writer_waits_until_compose_is_down(String project, String service) throws Exception {
    compose(project, service, project + ":/d");
    compose("shop", "reads-" + project, project + ":/d:ro");
    compose("unrelated", project, project + ":/d");
    run(guarded(mount(project, "/d").withReadOnly(Optional.of(true))));
    AssignedTask writer = guarded(mount(project, "/d"));
    waits(() -> run(writer), "Compose's container " + project + "-" + service + " still writes");
    sh("docker rm -f " + project + "-" + service);
    run(writer);
  }

  private static AssignedTask onFormerNode(AssignedTask task) {
    return task.withTask(task.task().withNodeId(new NodeId("f".repeat(25))));
  }

  @ParameterizedTest
  @CsvSource({"shop_db", "shop_postgres"})
  void a_writer_waits_for_the_duplicate_that_a_former_swarm_has_left(String name) throws Exception {
    Mount rows = mount("rows-" + name, "/d");
    sh("docker run -d --network none -v rows-" + name + ":/d $IMAGE sleep 600");
    String former = run(onFormerNode(guarded(rows).withServiceName(name))).id();
    AssignedTask writer = guarded(rows);
    waits(() -> run(writer), "its twin " + name + ".1.");
    List<String> keys = List.of("rows-" + name);
    run(guarded(rows).withData(Optional.of(new DataGuard(keys, keys, false, true))));
    run(guarded(rows.withReadOnly(Optional.of(true))));
    sh("docker stop " + former);
    run(writer);
  }

  @Test
  void another_program_of_a_former_swarm_holds_nothing_up() throws Exception {
    sh("docker volume create uploads");
    AssignedTask worker = guarded(mount("uploads", "/d")).withServiceName("shop_worker");
    TaskSpec spec = worker.spec();
    spec = spec.withContainerSpec(spec.containerOrEmpty().withCommand(List.of("sleep", "601")));
    run(onFormerNode(worker.withTask(worker.task().withSpec(spec))));
    run(guarded(mount("uploads", "/d")));
  }

  @Test
  void a_former_duplicate_holds_up_an_anonymous_volume_too() throws Exception {
    List<String> keys = List.of(AnonymousVolumes.name("shop_kept", 1, "/db"));
    Supplier<AssignedTask> task =
        () ->
            task(WITH_VOLUMES)
                .withServiceName("shop_kept")
                .withData(Optional.of(new DataGuard(keys, List.of(), true, false)));
    run(onFormerNode(task.get()));
    waits(() -> run(task.get()), "its twin shop_kept.1.");
  }

  @Test
  void kept_volumes_outlast_their_task_and_are_expected_like_others() throws Exception {
    Mount[] mounts = {mount("", "/cache"), mount("named", "/covered/")};
    String db = AnonymousVolumes.name("shop_db", 1, "/db");
    DataGuard expecting = new DataGuard(List.of(db), List.of(db), true, false);
    AssignedTask second = task(WITH_VOLUMES, mounts).withData(Optional.of(expecting));
    waits(() -> run(second), "pinned volume " + db + FrozenText.DATA_GONE.text());

    AssignedTask first =
        task(WITH_VOLUMES, mounts)
            .withData(Optional.of(new DataGuard(List.of(), List.of(), true, false)));
    ContainerView view = run(first);
    assertThat(view.volumes()).containsExactly(AnonymousVolumes.name("shop_db", 1, "/cache"), db);
    sh("docker exec " + view.id() + " touch /db/row /cache/row");
    engine.remove(TaskRef.of(first), StopRule.of(first));

    sh("docker exec " + run(second).id() + " cat /db/seed /db/row /cache/row");
    assertThat(sh("docker volume ls -q -f label=" + Labels.STACK + "=shop")).contains(db);
  }

  @Test
  void a_task_without_a_guard_shows_the_volumes_that_the_engine_named() {
    String adopted = "a".repeat(64);
    AssignedTask task = task(WITH_VOLUMES, mount("", "/cache"), mount(adopted, "/covered"));
    assertThat(run(task).volumes()).hasSize(2).doesNotContain(adopted);
    assertThat(
            engine
                .report(new DataQuery(List.of(adopted), List.of(), List.of(), List.of()))
                .containers())
        .extracting(user -> List.of(user.task(), user.project(), user.service()))
        .containsExactly(List.of(task.id().value(), "shop", "db"));
  }

  @Test
  void a_directory_above_it_counts_only_within_the_project() throws Exception {
    sh("mkdir -p " + path("above/db"));
    compose("files", "db", path("above") + ":/srv");
    run(guarded(mount(path("above/db"), "/d")));
    compose("shop", "above", path("above") + ":/srv");
    AssignedTask second = guarded(mount(path("above/db"), "/d"));
    waits(() -> run(second), FrozenText.COMPOSE_WRITES.text("shop-above"));
  }
}
