package dev.waggle.manager.core.leader;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.taskOn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters.Part;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.spec.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Ten nodes, and a heap for twenty objects. */
class GlobalCapacityTest {
  private final List<Part> swarm = new ArrayList<>();

  GlobalCapacityTest() {
    IntStream.range(0, 10).forEach(n -> swarm.add(node("n" + n).label("rack", "r" + n)));
  }

  private boolean accepts(StoredObject object) {
    Draft before = new Draft(clusterWith(swarm));
    Draft after = before.fork();
    after.put(object);
    return new Capacity(20, List.of(), new EntrySizes(_ -> 1)).refusal(before, after).isEmpty();
  }

  private void runsEverywhere(String name) {
    swarm.add(service(name).global());
    IntStream.range(0, 10).forEach(n -> swarm.add(taskOn(name, "n" + n)));
  }

  @Test
  void global_tasks_count_before_they_are_there() {
    assertThat(accepts(service("a").global().build())).isTrue();
    assertThat(accepts(service("a").global().network("net").build())).isFalse();

    swarm.add(service("a").global());
    assertThat(accepts(service("b").global().build())).isFalse();
    assertThat(accepts(service("b").globalJob().build())).isFalse();
    assertThat(accepts(service("b").replicas(9).build())).isFalse();
    assertThat(accepts(service("b").replicas(8).build())).isTrue();
  }

  @Test
  void only_nodes_that_meet_the_constraints_count() {
    runsEverywhere("a");
    ServiceFixture narrow = service("b").global().constraints("node.labels.rack==r1");
    assertThat(accepts(narrow.build())).isTrue();

    swarm.add(narrow);
    assertThat(accepts(service("b").global().build())).isFalse();
  }

  @Test
  void a_swarm_that_an_older_version_admitted_can_be_changed() {
    swarm.add(service("a").global().network("one").network("two"));

    assertThat(accepts(service("a").global().network("one").image("next").build())).isTrue();
    assertThat(accepts(PlaneHarness.secret("new"))).isTrue();
    assertThat(accepts(node("new").build())).isTrue();
  }

  @Test
  void a_full_swarm_admits_managers_but_no_more_places_for_global_tasks() {
    runsEverywhere("a");
    runsEverywhere("b");
    swarm.add(service("c").global().constraints("node.labels.rack==r1"));
    Node joining = node("new").build();

    assertThat(accepts(joining)).isFalse();
    assertThat(accepts(node("n2").label("rack", "r1").build())).isFalse();
    assertThat(accepts(node("n2").label("rack", "r3").drained().build())).isTrue();
    assertThat(
            accepts(joining.withBookkeeping(joining.bookkeeping().withObservedRole(Role.MANAGER))))
        .isTrue();
  }
}
