package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NodeFixture;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.agents.dispatch.AssignmentFeed;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunOptionsTest {
  private static final Map<String, String> ALLOW = Map.of(Label.PRIVILEGED.key(), "allow");
  private static final String NEEDS = "needs node label dev.waggle.privileged=allow";
  private static final String ROOT = "run=--privileged";

  private final PolicyWorld world = new PolicyWorld();

  private void deploy(ServiceSpec... specs) {
    world.deploy(specs);
    world.pass(30);
  }

  private List<String> nodes() {
    return Stream.of("one", "each").flatMap(name -> world.nodesOf(name).stream()).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ACTIVE", "PAUSE"})
  void tasks_come_and_go_with_the_consent(Availability availability) {
    deploy(spec(service("one"), ROOT), spec(service("each").global(), ROOT));
    assertThat(world.waits("one")).singleElement().asString().startsWith(NEEDS);
    assertThat(world.tasks("each")).isEmpty();
    assertThat(world.explain("each")).contains("not on n2: " + NEEDS);

    world.label("n2", ALLOW);
    world.pass(30);
    world.set("n2", availability);
    assertThat(nodes()).containsExactly("n2", "n2");
    world.label("n2", Map.of());
    assertThat(nodes()).isEmpty();
  }

  private void store(Node node) {
    world.change(draft -> draft.put(node));
  }

  @Test
  void an_older_task_of_an_update_needs_the_consent_too() {
    world.label("n2", ALLOW);
    ServiceFixture one = Specs.startingFirst(service("one"));
    ServiceFixture each = Specs.startingFirst(service("each").global());
    deploy(spec(one, ROOT), spec(each, ROOT));
    world.hang(_ -> true);
    deploy(spec(one), spec(each));
    assertThat(nodes()).containsExactly("n2", "n2");
    world.label("n2", Map.of());
    assertThat(nodes()).isEmpty();
    world.hang(_ -> false);
    world.pass(30);
    assertThat(nodes()).hasSize(4);
  }

  @Test
  void an_update_that_no_node_allows_leaves_the_other_tasks() {
    deploy(spec(service("one").replicas(3)));
    deploy(spec(service("one").replicas(3), ROOT));
    world.label("n1", Map.of("a", "b"));
    assertThat(world.running("one").size()).isGreaterThanOrEqualTo(2);
  }

  @Test
  void other_options_replace_a_task_and_another_spelling_does_not() {
    deploy(spec(service("one"), "run=--shm-size 1g"));
    Service first = world.stored("one");
    deploy(spec(service("one"), "run=--shm-size=1024m"));
    assertThat(world.starts()).hasSize(1);
    deploy(spec(service("one"), "run=--shm-size 2g"));
    assertThat(world.starts()).hasSize(2);
    assertThat(TaskStaleness.isSameButForPlacement(first, world.stored("one"))).isFalse();
    world.rollBack("one");
    world.pass(30);
    Task task = world.running("one").getFirst();
    assertThat(
            new AssignmentFeed(task.nodeId().orElseThrow(), 1, new EarlyCheckRule())
                .completeSet(world.state())
                .set()
                .tasks())
        .filteredOn(sent -> sent.id().equals(task.id()))
        .extracting(sent -> sent.run().orElseThrow().shmBytes())
        .containsExactly(1L << 30);
  }

  @Test
  void processes_get_no_task_with_options() {
    Node n2 = world.node("n2");
    EngineDescription processes =
        new EngineDescription(Optional.of("process"), Optional.empty(), Optional.empty());
    world.change(draft -> draft.put(n2.withDescription(n2.description().withEngine(processes))));
    deploy(spec(service("each").global(), "run=--shm-size 1g"));
    assertThat(world.nodesOf("each")).containsExactly("n1", "n3");
    assertThat(world.waits("each"))
        .containsExactly(
            "needs a Docker Engine on the node (n2): dev.waggle.run not supported on 1 node");
  }

  @Test
  void a_kind_needs_a_node_that_has_names_of_it() {
    GenericResource count =
        new GenericResource.DiscreteResourceSpec(Optional.of("gpu"), Optional.of(1L));
    NodeFixture n1 = Clusters.node("n1").label(Label.PRIVILEGED.key(), "allow");
    Node counted = n1.resources(0, 0, count).build();
    store(counted);
    deploy(
        spec(service("one").reserve(counted.description().resources()), "run=--device /dev/{gpu}"));
    assertThat(world.waits("one").getFirst())
        .startsWith("needs the generic resource gpu with names");
    store(
        n1.resources(
                1, 1, new GenericResource.NamedResourceSpec(Optional.of("gpu"), Optional.of("a")))
            .build());
    world.pass(30);
    store(n1.withoutResources().build());
    assertThat(world.nodesOf("one")).containsExactly("n1");
  }

  @Test
  void only_options_that_need_consent_make_a_move_risky() {
    deploy(
        spec(service("a").replicas(2), "run=--device /dev/hush"),
        spec(service("b").replicas(2), "run=--shm-size 1g"));
    assertThat(MoveEligibility.risk(world.stored("a"))).isPresent();
    assertThat(MoveEligibility.risk(world.stored("b"))).isEmpty();
    assertThat(world.explain("a").toString()).contains("0 of 3 nodes").doesNotContain("hush");
  }
}
