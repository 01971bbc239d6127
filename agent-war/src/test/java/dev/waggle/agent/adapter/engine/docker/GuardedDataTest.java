package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.keep.VolumeKeepers;
import dev.waggle.agent.adapter.engine.docker.move.OldCopies;
import dev.waggle.agent.adapter.engine.docker.network.NetworkRequests;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountBuilder;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.data.DataGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which volumes a task gets. A restored pin starts none on the copy that a move has left. */
class GuardedDataTest {
  private static final LocalData DATA = LocalData.volume("data");
  private final AnsweringEngine engine = new AnsweringEngine();
  private final OldCopies copies;

  GuardedDataTest(@TempDir Path root) throws IOException {
    engine.answers("GET /info", 200, "{\"NCPU\":1,\"DockerRootDir\":\"" + root + "\"}");
    copies = new OldCopies(root);
    copies.mark(DATA);
  }

  private Optional<AssignedTask> create(String... expected) {
    Mount mount =
        MountBuilder.builder()
            .type(Optional.of("volume"))
            .source(Optional.of("data"))
            .target(Optional.of("/db"))
            .extra(Extra.NONE)
            .build();
    return create(List.of(mount), new DataGuard(List.of("data"), List.of(expected), false, false));
  }

  private Optional<AssignedTask> create(List<Mount> mounts, DataGuard guard) {
    return create(
        TestTasks.assigned(1, TaskState.RUNNING, ContainerSpec.of("db").withMounts(mounts)),
        guard,
        false);
  }

  private Optional<AssignedTask> create(AssignedTask task, DataGuard guard, boolean sharesEngine) {
    EngineQueries queries = new EngineQueries(engine);
    return new GuardedData(
            task,
            guard,
            sharesEngine,
            queries,
            new EngineDisks(
                queries,
                new NetworkRequests(engine, new ObjectMapper()),
                new VolumeKeepers(engine),
                Optional::empty))
        .beforeCreate();
  }

  @Test
  void a_task_waits_until_the_mark_is_removed() throws IOException {
    engine.answers("GET /volumes/data", 200, "{\"Name\":\"data\"}");
    Path mark = copies.markOf(DATA).orElseThrow();
    assertThatThrownBy(() -> create("data"))
        .isInstanceOf(EngineFailure.Unclear.class)
        .hasMessageContainingAll("pinned volume data is an old copy", "waggle volume reuse data");
    assertThatThrownBy(this::create, "while the label moves").hasMessageContaining("old copy");
    Files.delete(mark);
    assertThat(create("data")).isPresent();
  }

  @Test
  void new_data_does_not_inherit_the_mark() {
    assertThat(create()).isPresent();
    assertThat(copies.markOf(DATA)).isEmpty();
  }

  @Test
  void a_directory_returns_with_all_its_parts() throws IOException {
    LocalData part = LocalData.path("/srv/shop/files");
    copies.mark(part);
    copies.unmark(LocalData.path("/srv/shop"));
    assertThat(copies.markOf(part)).isEmpty();
    assertThat(copies.markOf(DATA)).isPresent();
  }

  @Test
  void an_images_tmp_is_kept_only_if_the_slot_has_it_or_the_spec_mounts_it() {
    engine.answers(
        "GET /images/db:latest/json", 200, "{\"Config\":{\"Volumes\":{\"/tmp/\":{},\"/db\":{}}}}");
    AssignedTask task = TestTasks.assigned(1, TaskState.RUNNING, ContainerSpec.of("db"));
    String tmp = AnonymousVolumes.name(task.serviceName(), task.task().slot(), "/tmp");
    engine.answers("GET /volumes/" + tmp, 404, "{}");
    Mount written = anonymous("/tmp");

    assertThat(kept(List.of(), List.of())).singleElement().asString().contains(".db-");
    assertThat(kept(List.of(), List.of(tmp))).as("pinned").contains(tmp);
    assertThat(kept(List.of(written), List.of())).as("in the file").contains(tmp);
    engine.answers("GET /volumes/" + tmp, 200, "{\"Name\":\"" + tmp + "\"}");
    assertThat(kept(List.of(), List.of())).as("kept without a pin").contains(tmp);
  }

  @Test
  void an_images_tmp_is_not_reported_as_data() throws IOException {
    String container =
        """
        {"HostConfig":{"Mounts":[%s]},"Mounts":[{"Type":"volume","Name":"%s","Destination":"/tmp"}]}\
        """;
    String name = "a".repeat(64);
    ObjectMapper json = new ObjectMapper();

    assertThat(EngineDisks.unnamedVolumes(json.readTree(container.formatted("", name)))).isEmpty();
    assertThat(
            EngineDisks.unnamedVolumes(
                json.readTree(container.formatted("{\"Target\":\"/tmp\"}", name))))
        .containsExactly(name);
  }

  @Test
  void a_global_task_keeps_data_but_no_cache() {
    assertThat(keptOn("n1", false)).containsExactly(AnonymousVolumes.name("web", 0, "/certs"));
  }

  @Test
  void global_tasks_on_one_engine_share_no_volume() {
    assertThat(keptOn("n1", true))
        .isEqualTo(keptOn("n1", true))
        .doesNotContainAnyElementsOf(keptOn("n2", true))
        .singleElement()
        .matches(name -> AnonymousVolumes.isOfSlot(name, "web", 0));
  }

  private static Mount anonymous(String target) {
    return MountBuilder.builder()
        .type(Optional.of("volume"))
        .target(Optional.of(target))
        .extra(Extra.NONE)
        .build();
  }

  private List<String> keptOn(String node, boolean sharesEngine) {
    engine.answers(
        "GET /images/db:latest/json",
        200,
        "{\"Config\":{\"Volumes\":{\"/certs\":{},\"/var/cache/nginx\":{},\"/tmp\":{}}}}");
    Mount modules = anonymous("/app/node_modules/");
    AssignedTask task =
        TestTasks.assigned(
            0, TaskState.RUNNING, ContainerSpec.of("db").withMounts(List.of(modules)));
    return sources(
        create(
            task.withTask(task.task().withNodeId(Optional.of(new NodeId(node + "0".repeat(23))))),
            new DataGuard(List.of(), List.of(), true, false, Optional.of(true)),
            sharesEngine));
  }

  private List<String> kept(List<Mount> mounts, List<String> pinned) {
    return sources(create(mounts, new DataGuard(pinned, List.of(), true, false)));
  }

  private static List<String> sources(Optional<AssignedTask> created) {
    return created.orElseThrow().spec().containerOrEmpty().mountsOrEmpty().stream()
        .flatMap(mount -> mount.source().stream())
        .toList();
  }
}
