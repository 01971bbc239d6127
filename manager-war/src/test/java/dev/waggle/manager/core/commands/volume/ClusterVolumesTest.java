package dev.waggle.manager.core.commands.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.csi.VolumeOrders;
import dev.waggle.manager.core.deciders.csi.VolumeOutcomes;
import dev.waggle.manager.core.deciders.csi.VolumeTroubles;
import dev.waggle.manager.core.deciders.policy.MoveEligibility;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.reading.lists.VolumeList;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.api.VolumeCreateRequest;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.NodeStatus;
import dev.waggle.model.object.volume.Publication;
import dev.waggle.model.object.volume.VolumeDetails;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.VolumeSpec;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The real commands and deciders. n1 and n2 are managers; each node is a zone, with room for two
 * volumes.
 */
class ClusterVolumesTest {
  private final PolicyWorld world = new PolicyWorld();

  @BeforeEach
  void install() {
    List.of("n1", "n2", "n3").forEach(name -> install(name, name));
  }

  @Test
  void a_task_says_why_it_gets_no_volume() {
    create("new", "single", "none");
    service("a", 1, "new");
    assertThat(waits("a")).contains("volume new is not created yet");
    create("pages", "multi", "readonly");
    settle();
    service("b", 1, "pages");
    assertThat(waits("b")).contains("needs a read-only mount");
    service("c", 1, "new");
    assertThat(waits("c")).contains("volume new is in use on");
    service("d", 1, "group:none");
    assertThat(waits("d")).contains("no cluster volume group:none");
    availability("new", "pause");
    assertThat(waits("c")).contains("has the availability pause");
    assertThat(waits("a")).isEmpty();
  }

  @Test
  void a_viewer_reads_no_password_that_a_plugin_quotes() {
    create("data", "single", "none");
    NodeId node = controller("data");
    String said = "CreateVolume: POST https://admin:sesame@nas.test/api?token=hunter2 is refused";
    VolumeOrder order = VolumeOrders.of(world.state(), node).getFirst();
    run(VolumeOutcomes.store(node, List.of(VolumeOutcome.failed(order, said))));
    service("db", 1, "data");
    Views views = new Views(world.state(), RuntimeFacts.NONE);
    assertThat(
            List.of(
                views.explain("db").toString(),
                views.answer(ViewQuery.parse("services/db", Map.of())).toString(),
                waits("db"))) // a plan quotes it
        .allSatisfy(
            text -> assertThat(text).contains("nas.test").doesNotContain("sesame", "hunter2"));
    assertThat(VolumeTroubles.of(world.state(), volume("data"))).contains(said);
  }

  @Test
  void a_group_keeps_to_its_topology_and_to_the_limit_of_the_node() {
    List.of("a", "b", "c").forEach(name -> create(name, "single", "none"));
    answer(controller("a"), "{'VolumeID':'x','AccessibleTopology':[{'Segments':{'zone':'n3'}}]}");
    service("db", 3, "group:g");
    assertThat(world.state().tasksOn(Clusters.nodeId("n3")))
        .flatMap(Task::volumeIds)
        .containsExactlyInAnyOrder(volume("a").id(), volume("b").id());
    assertThat(world.state().unassignedTasks()).hasSize(1);
  }

  @Test
  void an_evicted_writer_keeps_the_volume_until_its_node_confirms_the_end() {
    create("data", "multi", "onewriter");
    settle();
    service("db", 1, "data");
    settle();
    availability("data", "drain");
    availability("data", "active");
    world.pass(120);
    assertThat(waits("db")).contains("is in use on");
    settle();
    assertThat(waits("db")).isEmpty();
  }

  @Test
  void two_nodes_of_one_machine_do_not_both_get_a_volume() {
    install("n3", "n2");
    create("data", "multi", "all");
    settle();
    service("web", 3, "data");
    assertThat(volume("data").publications())
        .map(Publication::storageNode)
        .containsExactlyInAnyOrder("n1", "n2");
  }

  @Test
  void another_manager_takes_over_only_when_the_last_call_has_expired() {
    create("data", "single", "none");
    NodeId first = controller("data");
    VolumeOrder order = VolumeOrders.of(world.state(), first).getFirst();
    List<VolumeOutcome> late = List.of(VolumeOutcome.failed(order, "no"));
    assertThat(
            world
                .state()
                .nodes()
                .keys()
                .filter(node -> VolumeOutcomes.changesState(world.state(), node, late)))
        .containsExactly(first);
    down(first);
    world.pass(40);
    world.newLeader(Duration.ZERO);
    assertThat(world.state().nodes().keys())
        .allMatch(node -> VolumeOrders.of(world.state(), node).isEmpty());
    world.pass(5);
    assertThat(controller("data")).isNotEqualTo(first);
    down(controller("data"));
    world.pass(45);
    assertThat(VolumeTroubles.of(world.state(), volume("data")))
        .contains("install and enable the CSI plugin p:latest on a manager");
    run(VolumeCommands.remove("data"));
    assertThat(world.state().volumes()).isEmpty();
  }

  @Test
  void the_secret_of_a_volume_is_in_use_and_gets_no_driver() {
    run(SecretCommands.create(json("{'Name':'token','Data':'eA=='}", SecretSpec.class)));
    run(
        VolumeCommands.create(
            json(
                "{'Name':'data','Driver':'p','ClusterVolumeSpec':{'AccessMode':{'MountVolume':{}},'Secrets':[{'Key':'k','Secret':'token'}]}}",
                VolumeCreateRequest.class)));

    assertThat(new SwarmHealth(world.state(), RuntimeFacts.NONE).secrets().getFirst().text())
        .isEqualTo("Used by a volume");
    run(SecretCommands.remove("token"));
    SecretSpec driven = json("{'Name':'token','Driver':{'Name':'vault'}}", SecretSpec.class);
    assertThatThrownBy(() -> run(SecretCommands.create(driven)))
        .hasMessageContaining("volume data uses secret token");
  }

  @Test
  void a_plan_moves_the_volume_with_its_task() {
    create("data", "single", "none");
    settle();
    service("db", 1, "data");
    settle();
    String node = volume("data").publications().getFirst().node().value();
    assertThat(
            world
                .forecast()
                .plan(NodeCommands.setAvailability(node, Availability.DRAIN, Optional.empty()))
                .toString())
        .contains("db")
        .doesNotContain("would be pending");
  }

  @Test
  void a_forgotten_volume_cannot_come_back_under_its_task() {
    create("data", "single", "none");
    settle();
    service("db", 1, "data");
    settle();
    assertThatThrownBy(() -> run(VolumeCommands.remove("data")))
        .hasMessageContaining("still in use");
    run(VolumeCommands.forceRemove("data"));
    assertThatThrownBy(() -> create("data", "single", "none"))
        .hasMessageContaining("still uses a removed volume");
  }

  @Test
  void a_forgotten_volume_cannot_come_back_under_a_task_of_its_group() {
    create("data", "single", "none");
    settle();
    service("db", 1, "group:g");
    settle();
    create("spare", "single", "none");
    run(VolumeCommands.forceRemove("data"));
    assertThatThrownBy(() -> create("data", "single", "none"))
        .hasMessageContaining("still uses a removed volume");
  }

  @Test
  void the_rebalancer_does_not_part_a_task_from_its_volume() {
    service("db", 2, "group:g");
    assertThat(MoveEligibility.risk(world.state().serviceNamed("db").orElseThrow()))
        .contains("it has a cluster volume");
  }

  @Test
  void bad_requests_are_refused() {
    assertThatThrownBy(() -> create("a", "many", "none"))
        .hasMessageContaining("Scope must be one of single, multi");
    assertThatThrownBy(() -> create("a".repeat(129), "", "")).hasMessageContaining("128 bytes");
  }

  @Test
  void the_filters_of_a_list_apply() {
    create("data", "", "");
    assertThat(VolumeList.of(world.state(), Map.of("name", List.of("at"), "driver", List.of("p"))))
        .hasSize(1);
    assertThat(VolumeList.of(world.state(), Map.of("driver", List.of("test")))).isEmpty();
    for (String key : List.of("name", "driver", "label", "dangling")) {
      assertThat(VolumeList.of(world.state(), Map.of(key, List.of("true")))).isEmpty();
    }
  }

  private void install(String name, String machine) {
    Role role = name.equals("n3") ? Role.WORKER : Role.MANAGER;
    NodeDescription said =
        json(
            "{'Engine':{'Plugins':[{'Type':'csicontroller','Name':'p:latest'}]},'CSIInfo':[{'PluginName':'p:latest','NodeID':'%1$s','MaxVolumesPerNode':2,'AccessibleTopology':{'Segments':{'zone':'%1$s'}}}]}"
                .formatted(machine),
            NodeDescription.class);
    change(
        Clusters.nodeId(name),
        node ->
            node.withSpec(node.spec().withRole(role))
                .withDescription(
                    node.description().withEngine(said.engine()).withCsiInfo(said.csiInfo()))
                .withBookkeeping(node.bookkeeping().withObservedRole(role)));
  }

  private void down(NodeId id) {
    change(
        id,
        node ->
            node.withStatus(new NodeStatus(NodeState.DOWN, Optional.empty(), Optional.empty())));
  }

  private void change(NodeId id, UnaryOperator<Node> how) {
    world.change(draft -> draft.put(how.apply(draft.state().nodes().get(id).orElseThrow())));
  }

  private void create(String name, String scope, String sharing) {
    run(
        VolumeCommands.create(
            new VolumeCreateRequest(
                name,
                "p",
                Map.of(),
                Map.of(),
                json(
                    "{'Group':'g','AccessMode':{'Scope':'%s','Sharing':'%s','MountVolume':{}}}"
                        .formatted(scope, sharing),
                    VolumeSpec.class))));
  }

  private void availability(String name, String word) {
    run(VolumeCommands.update(name, volume(name).version().index(), Optional.of(word)));
  }

  private void service(String name, long replicas, String source) {
    run(
        ServiceCommands.create(
            ServiceSpec.of(
                name,
                TaskSpec.of(
                    json(
                        "{'Image':'a','Mounts':[{'Type':'cluster','Source':'%s','Target':'/d'}]}"
                            .formatted(source),
                        ContainerSpec.class)),
                new ServiceMode.Replicated(Optional.of(replicas))),
            Optional.empty()));
  }

  private void settle() {
    for (int i = 0; i < 5; i++) {
      world.state().nodes().keys().forEach(node -> answer(node, "{'VolumeID':'x'}"));
      world.pass(1);
    }
  }

  private void answer(NodeId node, String created) {
    run(
        VolumeOutcomes.store(
            node,
            VolumeOrders.of(world.state(), node).stream()
                .map(order ->
                    VolumeOutcome.done(
                        order, Optional.of(json(created, VolumeDetails.class)), Map.of()))
                .toList()));
  }

  private void run(Command<?> command) {
    world.change(draft -> command.decide(draft, world.now()).orThrow());
  }

  private Volume volume(String name) {
    return References.volume(world.state(), name).orThrow();
  }

  private NodeId controller(String name) {
    return volume(name).bookkeeping().controller().orElseThrow();
  }

  private String waits(String service) {
    return world
        .state()
        .unassignedTasksOf(world.state().serviceNamed(service).orElseThrow().id())
        .stream()
        .map(task -> task.status().err().orElse("pending"))
        .collect(Collectors.joining());
  }

  private static <T> T json(String text, Class<T> type) {
    return EngineJson.api().fromJson(text.replace("'", "\""), type);
  }
}
