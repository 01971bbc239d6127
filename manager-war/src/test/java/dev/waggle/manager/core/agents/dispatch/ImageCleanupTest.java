package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRows;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.node.DiskShortage;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.RemovedImages;
import dev.waggle.model.object.service.Release;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.ImageQuestion;
import dev.waggle.testing.TestImages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageCleanupTest {
  private static final NodeId W1 = World.node("w1");
  private static final String HEX = "0123456789abcdef".repeat(4);

  private final World world = new World().withWorkers("w1");
  private final ImageCleanup cleanup = new ImageCleanup();

  private void put(StoredObject object) {
    Draft draft = new Draft(world.state);
    draft.put(object);
    world.commit(draft);
  }

  private void set(boolean on) {
    world
        .run(
            new SettingsChange(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(on),
                    Optional.of(Duration.ofHours(1)),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty())
                .command())
        .orThrow();
  }

  private void label(String value) {
    Node node = world.stored("w1");
    put(node.withSpec(node.spec().withLabels(Optional.of(Map.of(Label.CLEANUP.key(), value)))));
  }

  private List<String> unused(String... names) {
    List<ImageQuestion.Image> images =
        Stream.of(names)
            .map(name -> new ImageQuestion.Image(name, List.of("other", ImageReference.key(name))))
            .toList();
    return cleanup
        .answer(world.state, 1, W1, new ImageQuestion(1, images, RemovedImages.NONE))
        .ids();
  }

  @ParameterizedTest
  @CsvSource({"false,,0", "true,,1", "false,auto,1", "true,never,0", "true,faulty,0"})
  void the_label_overrides_the_setting(boolean setting, String label, int released) {
    set(setting);
    Optional.ofNullable(label).ifPresent(this::label);
    assertThat(unused("app")).hasSize(released);
  }

  @Test
  void a_node_that_is_short_of_space_cleans_up_unless_its_label_forbids_it() {
    put(service("app").image("used").build());
    Node node = world.stored("w1");
    put(
        node.withBookkeeping(
            node.bookkeeping()
                .withImpairment(
                    Optional.of(Impairment.NONE.withDisk(Optional.of(DiskShortage.LOW))))));
    assertThat(unused("used", "old")).containsExactly("old");

    label("never");
    assertThat(unused("old")).isEmpty();
  }

  @Test
  void without_cleanup_only_what_the_store_has_dropped_is_released() {
    StoredImageName kept = StoredImageName.of("kept", HEX);
    String dropped = StoredImageName.of("dropped", HEX).toString();
    String used = StoredImageName.of("used", HEX).toString();
    put(
        new StoredImage(
            kept,
            Version.NONE,
            World.WALL,
            TestImages.content(1),
            List.of(),
            List.of(),
            OptionalLong.empty(),
            OptionalLong.empty()));
    put(service("app").image(used).build());

    assertThat(unused("app", kept.toString(), dropped, used)).containsExactly(dropped);

    label("never");
    assertThat(unused(dropped)).isEmpty();
  }

  @Test
  void nothing_is_released_while_a_restore_holds() {
    set(true);
    Cluster cluster = world.state.cluster().orElseThrow();
    put(
        cluster.withBookkeeping(
            cluster
                .bookkeeping()
                .withRestoration(
                    Optional.of(
                        new Cluster.Restoration(
                            World.WALL,
                            Optional.empty(),
                            true,
                            Optional.empty(),
                            false,
                            Optional.empty())))));
    assertThat(unused("app")).isEmpty();
  }

  @Test
  void current_and_previous_specs_and_live_tasks_keep_their_images() {
    set(true);
    assertThat(unused("app:3")).hasSize(1);
    put(service("app").image("app:3").previously(service("app").image("app:2")).build());
    world.put(ContainerSpec.of("app:0"), World.task("t1", "w1", TaskState.ASSIGNED));
    assertThat(unused("app:0", "app:1", "app:2", "app:3")).containsExactly("app:1");
  }

  @ParameterizedTest
  @CsvSource({
    "app,docker.io/library/app:latest,0",
    "app:1@sha256:#,app@sha256:#,0",
    "0123456789ab,sha256:#,0",
    "app:1@sha256:#,app:1,1",
    "host:5000/app,app,1"
  })
  void names_are_compared_as_an_engine_resolves_them(String spec, String pulled, int released) {
    set(true);
    put(service("app").image(spec.replace("#", HEX)).build());
    assertThat(unused(pulled.replace("#", HEX))).hasSize(released);
  }

  @Test
  void the_last_good_release_keeps_its_image() {
    set(true);
    Release good =
        new Release(
            service("app").image("app:1").build().spec(), 1, Optional.empty(), Policies.NONE);
    put(service("app").image("app:3").build().withLastGood(Optional.of(good)));
    assertThat(unused("app:1", "app:2")).containsExactly("app:2");
  }

  @Test
  void the_rollback_target_of_a_stack_keeps_its_images() {
    set(true);
    assertThat(unused("app:2")).hasSize(1);
    Shop shop = new Shop();
    Stream.of(1, 2, 3).forEach(tag -> shop.rollOut("services: {app: {image: 'app:" + tag + "'}}"));
    shop.stack().revisions().forEach(this::put);
    assertThat(unused("app:1", "app:2", "app:3")).containsExactly("app:1");
  }

  private List<String> rows(long count, long megabytes) {
    Draft draft = new Draft(world.state);
    ImageCleanup.store(W1, new RemovedImages(count, megabytes << 20))
        .decide(draft, world.context());
    Applied entry =
        StateReducer.apply(
            world.state, world.state.appliedIndex() + 1, 1, draft.toTransaction(1, world.now));
    world.commit(draft);
    return HistoryRows.of(
            new HistoryLine(world.state.cluster().orElseThrow().id(), new Epoch(1, "nonce")),
            entry,
            World.WALL)
        .stream()
        .map(row -> row.by().orElse("") + " " + row.facts().message().orElse(""))
        .toList();
  }

  @Test
  void a_sweep_is_one_row_however_often_it_is_reported() {
    set(true);
    assertThat(rows(2, 30)).containsExactly("dev.waggle.cleanup removed 2 unused images (30 MB)");
    assertThat(rows(2, 30)).isEmpty();
    assertThat(rows(3, 50)).containsExactly("dev.waggle.cleanup removed 1 unused image (20 MB)");
    assertThat(rows(1, 10)).containsExactly("dev.waggle.cleanup removed 1 unused image (10 MB)");
  }

  @Test
  void a_full_disk_is_a_warning_that_says_what_to_do() {
    Map<NodeId, LiveStatus> shown =
        Map.of(
            W1,
            new LiveStatus(NodeState.READY, "other; " + FrozenText.DISK_PRESSURE.text()),
            World.M1,
            new LiveStatus(NodeState.READY, "other"));
    assertThat(ImageCleanup.warnings(world.state, shown))
        .singleElement()
        .asString()
        .contains("On " + W1 + " the", "dev.waggle.cleanup=auto");
    set(true);
    assertThat(ImageCleanup.warnings(world.state, shown))
        .singleElement()
        .asString()
        .contains("docker system df", "docker builder prune");
  }
}
