package dev.waggle.manager.core.commands.stack;

import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.testing.TestImages.content;
import static dev.waggle.testing.TestImages.image;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.image.ImageCommands;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.image.ImageAccess;
import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.policy.Specs;
import dev.waggle.manager.core.deciders.update.ImagePulls;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.reading.lists.ImageList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.image.ImageSummary;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.node.DiskShortage;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import dev.waggle.testing.TestImages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredImagesTest {
  private static final long HOUR = 3_600_000;

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;
  private final ImagePulls pulls = new ImagePulls(_ -> true, _ -> true);

  StoredImagesTest() {
    promote("n1");
  }

  private void change(String name, UnaryOperator<Node> change) {
    world.change(draft -> draft.put(change.apply(world.node(name))));
  }

  private void promote(String name) {
    change(
        name,
        node ->
            node.withSpec(node.spec().withRole(Role.MANAGER))
                .withBookkeeping(
                    node.bookkeeping()
                        .withObservedRole(Role.MANAGER)
                        .withRaftId(Optional.of(name))));
  }

  private void demote(String name, String... reachable) {
    Node node = world.node(name);
    world.submit(
        NodeCommands.update(
            name,
            node.version().index(),
            node.spec().withRole(Role.WORKER),
            () -> new LogMembers(List.of("n1", "n2", "n3"), Set.of(reachable))));
  }

  private void add(long... numbers) {
    LongStream.of(numbers).forEach(number -> add(content(number)));
  }

  private void add(ImageContent content) {
    world.submit(ImageCommands.add("web", content, nodeId("n1")));
  }

  private void remove(long number) {
    world.submit(ImageCommands.remove(image(number)));
  }

  private StoredImage stored(long number) {
    return world.state().images().get(image(number)).orElseThrow();
  }

  private static String file(long number, String deploy) {
    return "services: {web: {image: '%s', deploy: {%s}}}".formatted(image(number), deploy);
  }

  private static String on(String node) {
    return "placement: {constraints: [node.hostname==" + node + "]}";
  }

  private List<String> readers(long number) {
    return Stream.of("n1", "n2", "n3", "stranger")
        .filter(node ->
            ImageAccess.readable(
                    world.state(), nodeId(node), TestImages.name(number).hash(), "manifest")
                .isPresent())
        .toList();
  }

  private Map<NodeId, List<PullOrder>> orders() {
    return pulls.orders(world.state(), _ -> List.of());
  }

  @Test
  void a_manager_that_is_short_of_space_soon_drops_what_nothing_names() {
    add(1, 2);
    world.deploy(Specs.spec(Clusters.service("web").image(image(1))));
    Optional<Impairment> low = Optional.of(Impairment.NONE.withDisk(Optional.of(DiskShortage.LOW)));
    change("n2", node -> node.withBookkeeping(node.bookkeeping().withImpairment(low)));
    world.skip(HOUR);
    assertThat(world.state().images()).as("a worker stores none").hasSize(2);

    change("n1", node -> node.withBookkeeping(node.bookkeeping().withImpairment(low)));
    world.skip(HOUR / 12);
    assertThat(world.state().images()).as("a deploy may be under way").hasSize(2);
    world.skip(HOUR / 12);
    assertThat(world.state().images()).map(StoredImage::key).containsExactly(image(1));
  }

  private Stream<String> afterMakingRoom() {
    world.submit(ImageCommands.makeRoom(nodeId("n1")));
    return world.state().images().stream().map(StoredImage::key);
  }

  @Test
  void making_room_removes_at_once_what_has_left_the_history() {
    for (long number = 1; number <= Revisions.MAX_PER_STACK + 1; number++) {
      add(number);
      shop.rollOut(file(number, "replicas: 0"));
    }
    add(99);
    assertThat(afterMakingRoom())
        .hasSize(Revisions.MAX_PER_STACK + 1)
        .contains(image(2), image(99))
        .doesNotContain(image(1));
  }

  @Test
  void making_room_spares_what_was_added_again_for_a_deploy() {
    add(1, 2);
    world.skip(2 * HOUR);
    add(1);
    world.newLeader(Duration.ZERO);
    assertThat(afterMakingRoom()).containsExactly(image(1));
  }

  @Test
  void making_room_spares_a_new_image_that_an_older_manager_has_written() {
    add(1);
    world.change(draft -> draft.put(stored(1).withReservedUntilMillis(OptionalLong.empty())));
    assertThat(afterMakingRoom()).containsExactly(image(1));
    world.skip(2 * HOUR);
    assertThat(afterMakingRoom()).isEmpty();
  }

  @Test
  void a_manager_that_must_never_clean_up_makes_no_room() {
    add(1);
    world.skip(2 * HOUR);
    change(
        "n1",
        node ->
            node.withSpec(
                node.spec().withLabels(Optional.of(Map.of("dev.waggle.cleanup", "never")))));
    assertThat(afterMakingRoom()).containsExactly(image(1));
  }

  @Test
  void adding_the_image_that_runs_writes_nothing() {
    add(1);
    shop.rollOut(file(1, "replicas: 0"));
    ClusterState before = world.state();
    add(1);
    assertThat(world.state()).isSameAs(before);
  }

  @Test
  void bad_names_other_content_and_too_many_images_are_refused() {
    for (String bad : List.of("", "Web", "a:b", "../a", "a".repeat(129))) {
      assertThat(ImageCommands.refusal(bad)).as(bad).isPresent();
    }
    world.change(draft ->
        LongStream.range(0, 1_000)
            .forEach(i ->
                ImageCommands.add("web", content(i), nodeId("n1"))
                    .decide(draft, world.now())
                    .orThrow()));

    add(1);
    assertThatThrownBy(() -> add(1_000)).hasMessageContaining("at most 1000");
    assertThatThrownBy(() -> add(content(1, "arm64"))).hasMessageContaining("other content");
    assertThatThrownBy(() -> world.submit(ImageCommands.setHolder(image(1), nodeId("n2"), true)))
        .hasMessageContaining("no longer a manager");
  }

  @Test
  void adding_again_writes_only_to_move_a_near_deadline() {
    add(1, 2);
    world.skip(HOUR / 4);
    ClusterState before = world.state();
    add(1);
    assertThat(world.state()).isSameAs(before);

    world.skip(23 * HOUR);
    add(1);
    world.newLeader(Duration.ZERO);
    world.skip(HOUR);
    assertThat(world.state().images().keys()).containsExactly(image(1));
  }

  @Test
  void an_image_goes_a_day_after_its_last_use() {
    add(1, 2);
    LongStream.of(1, 2)
        .forEach(
            i -> world.deploy(Clusters.service("web").replicas(0).image(image(i)).build().spec()));
    world.skip(48 * HOUR);
    world.submit(ServiceCommands.remove("web"));
    world.skip(23 * HOUR);
    assertThat(ImageCopies.digestsToKeep(world.state()).orElseThrow()).hasSize(7);

    world.skip(HOUR);
    assertThat(world.state().images()).isEmpty();
    assertThat(world.dueMillis()).isEqualTo(Long.MAX_VALUE);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 2"})
  void a_shorter_cleanup_applies_except_to_an_image_that_awaits_its_deploy(boolean on, int left) {
    world.submit(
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
            .command());
    add(1, 2);
    world.deploy(Clusters.service("web").replicas(0).image(image(1)).build().spec());
    world.submit(ServiceCommands.remove("web"));
    world.skip(2 * HOUR);
    assertThat(world.state().images().keys()).hasSize(left).contains(image(2));
  }

  @Test
  void an_old_revision_keeps_its_image_unless_that_is_removed_by_hand() {
    add(1, 2, 3);
    LongStream.of(1, 2, 3).forEach(i -> shop.rollOut(file(i, "replicas: 0")));
    world.force("shop_web");
    world.skip(48 * HOUR);

    assertThatThrownBy(() -> remove(3)).hasMessageContaining("service shop_web");
    assertThatThrownBy(() -> remove(2)).hasMessageContaining("stack shop");
    remove(1);
    assertThatThrownBy(() -> remove(1)).hasMessageContaining("not found");
    assertThatThrownBy(() -> shop.rollBack("{\"Revision\":1}"))
        .hasMessageContaining(image(1) + " is not stored");
  }

  @Test
  void no_registry_is_asked_and_an_unknown_name_is_refused() {
    shop.registry.push("other:1", 'a');
    assertThatThrownBy(() -> shop.deploy(file(1, "")))
        .hasMessageContaining(image(1) + " is not stored");
    add(1);
    shop.rollOut(file(1, ""));

    assertThat(shop.registry.asked).isEmpty();
    assertThat(shop.plan(file(1, "")).changes()).isEmpty();
    assertThatThrownBy(() -> shop.setImage("shop_web", "waggle.invalid/web:latest"))
        .hasMessageContaining("web:latest is not stored");
  }

  @Test
  void tasks_avoid_nodes_without_an_engine() {
    change(
        "n3",
        node ->
            node.withDescription(
                node.description()
                    .withEngine(
                        new EngineDescription(
                            Optional.of(EngineDescription.PROCESS),
                            Optional.empty(),
                            Optional.empty()))));
    add(1);

    assertThat(shop.deploy(file(1, "mode: global")).notes().toString())
        .contains("on n3: a stored image needs a Docker Engine");
    world.pass(5);
    assertThat(world.nodesOf("shop_web")).containsExactly("n1", "n2");
    assertThat(world.waits("shop_web"))
        .singleElement()
        .asString()
        .startsWith("a stored image needs");
    assertThat(readers(1)).containsExactly("n1", "n2");
  }

  @Test
  void tasks_run_only_on_the_platform_of_the_image() {
    change(
        "n2",
        node ->
            node.withDescription(
                Clusters.node("n2").platform("aarch64", "linux").build().description()));
    add(content(1, "arm64"));

    assertThat(shop.deploy(file(1, "replicas: 2")).notes().toString())
        .contains("shop_web cannot run on n1, n3: the image is for linux/arm64");
    shop.converge();
    assertThat(world.nodesOf("shop_web")).containsExactly("n2", "n2");
  }

  @ParameterizedTest
  @CsvSource({"replicated", "global"})
  void an_update_to_an_image_that_the_node_cannot_run_stops_nothing(String mode) {
    String deploy = "mode: " + mode + ", " + on("n2");
    add(content(1, "arm64"));
    shop.rollOut(file(1, deploy).replace(image(1), "web:1"));
    world.pullAhead(pulls);

    shop.deploy(file(1, deploy));
    assertThat(orders()).isEmpty();
    world.pass(20);

    assertThat(world.status("shop_web")).contains("is for linux/arm64");
    assertThat(world.running("shop_web")).hasSize(1);
    assertThat(world.starts()).containsExactly("web:1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n2", "n3"})
  void a_worker_reads_only_what_it_runs_or_pulls_ahead(String target) {
    add(1, 2);
    shop.rollOut(file(1, on("n2")));
    assertThat(readers(1)).containsExactly("n1", "n2");
    assertThat(readers(2)).containsExactly("n1");
    assertThat(
            Stream.of("top1", "top2")
                .filter(layer ->
                    ImageAccess.readable(
                            world.state(),
                            nodeId("n2"),
                            TestImages.name(1).hash(),
                            TestImages.blob(layer).digest())
                        .isPresent()))
        .containsExactly("top1");

    world.pullAhead(pulls);
    shop.deploy(file(2, on(target)));
    assertThat(readers(2)).containsExactly("n1", target);

    orders()
        .forEach((node, all) ->
            pulls.onReports(
                node,
                List.of(new PullReport(all.getFirst().id(), PullReport.State.PRESENT, "")),
                world.now().clusterMillis()));
    shop.converge();
    world.scale("shop_web", 0);
    world.pass(20);
    assertThat(List.of(readers(1), readers(2))).containsOnly(List.of("n1"));
  }

  @Test
  void the_last_holder_is_demoted_only_after_a_copy() {
    List.of("n2", "n3").forEach(this::promote);
    add(1);
    assertThat(ImageCopies.hasMajority(world.state(), stored(1))).isFalse();
    assertThat(ImageCopies.toFetch(world.state(), nodeId("n2"))).containsExactly(stored(1));
    assertThatThrownBy(() -> demote("n1", "n1", "n2", "n3"))
        .hasMessageContaining("last reachable copy of " + image(1));

    world.submit(ImageCommands.setHolder(image(1), nodeId("n2"), true));
    assertThat(ImageCopies.hasMajority(world.state(), stored(1))).isTrue();
    demote("n1", "n1", "n2", "n3");
    assertThat(stored(1).holders()).containsExactly(nodeId("n2"));
    assertThat(ImageCopies.toFetch(world.state(), nodeId("n1"))).isEmpty();
  }

  @Test
  void the_keys_of_one_stack_cannot_fill_the_store() {
    LongConsumer upload =
        number -> world.submit(ImageCommands.add("keys/shop/r" + number, content(1), nodeId("n1")));
    LongStream.range(0, 300).forEach(upload);
    upload.accept(0);
    assertThatThrownBy(() -> upload.accept(300)).hasMessageContaining("at most 300");
    world.submit(ImageCommands.add("keys/shop_old/r", content(1), nodeId("n1")));
  }

  @Test
  void a_key_lists_only_its_images_and_none_of_their_other_users() {
    add(1, 2);
    shop.rollOut(file(1, ""));
    assertThat(ImageList.ofStack(world.state(), "shop", image(1)::equals))
        .extracting(ImageSummary::services)
        .containsExactly(List.of("shop_web"));
    assertThat(ImageList.ofStack(world.state(), "blog", image(1)::equals))
        .singleElement()
        .matches(shared -> shared.services().isEmpty() && shared.stacks().isEmpty());
  }

  @Test
  void a_lost_holder_can_be_demoted_and_the_loss_is_shown() {
    List.of("n2", "n3").forEach(this::promote);
    add(1);
    shop.rollOut(file(1, ""));
    assertThat(ImageCopies.warning(world.state())).isEmpty();

    demote("n1", "n2", "n3");

    assertThat(ImageCopies.warning(world.state()).orElseThrow()).contains(image(1));
    assertThat(new SwarmHealth(world.state(), RuntimeFacts.NONE).service("shop_web").why())
        .contains("No manager has a copy of its image.");
    assertThat(ImageList.of(world.state()))
        .containsExactly(
            new ImageSummary(
                image(1),
                1_024,
                "linux/amd64",
                stored(1).createdAt(),
                List.of(),
                List.of("shop_web"),
                List.of("shop")));
    assertThat(world.newestFirst())
        .toIterable()
        .filteredOn(row -> row.type().equals("image"))
        .map(row -> row.facts().message().orElseThrow())
        .containsExactly("no manager has a copy", "1 KB for linux/amd64");
  }
}
