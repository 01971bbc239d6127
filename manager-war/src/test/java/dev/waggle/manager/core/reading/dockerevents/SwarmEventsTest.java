package dev.waggle.manager.core.reading.dockerevents;

import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.reading.history.EntryLog;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.spec.Role;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwarmEventsTest {
  private final EntryLog log = new EntryLog();

  private static List<String> told(Applied entry) {
    return lines(SwarmEvents.of(entry, Instant.EPOCH));
  }

  private static List<String> lines(List<SwarmEvent> events) {
    return events.stream()
        .map(e -> e.type() + " " + e.action() + " " + new TreeMap<>(e.attributes()))
        .toList();
  }

  @Test
  void a_service_tells_its_life_as_in_docker() {
    assertThat(told(log.put(service("ev").replicas(1).build())))
        .containsExactly("service create {name=ev}");
    assertThat(told(log.put(service("ev").replicas(2).build())))
        .containsExactly("service update {name=ev, replicas.new=2, replicas.old=1}");
    ServiceFixture next = service("ev").replicas(2).image("b");
    assertThat(told(log.put(next.updateState(UpdateState.UPDATING).build())))
        .containsExactly(
            "service update {image.new=b, image.old=alpine, name=ev}",
            "service update {name=ev, updatestate.new=updating}");
    assertThat(told(log.put(next.updateState(UpdateState.COMPLETED).build())))
        .containsExactly(
            "service update {name=ev, updatestate.new=completed, updatestate.old=updating}");
    assertThat(told(log.remove(next.build()))).containsExactly("service remove {name=ev}");
  }

  @Test
  void a_node_tells_what_changed() {
    log.put(node("n1").build());
    assertThat(told(log.put(node("n1").label("a", "b").build())))
        .containsExactly("node update {name=n1}");
    Node gone = node("n1").drained().down().build();
    assertThat(told(log.put(gone)))
        .containsExactly(
            "node update {availability.new=drain, availability.old=active, name=n1,"
                + " state.new=down, state.old=ready}");
    assertThat(
            told(log.put(gone.withBookkeeping(gone.bookkeeping().withObservedRole(Role.MANAGER)))))
        .containsExactly("node update {name=n1, role.new=manager, role.old=worker}");
  }

  @Test
  void tasks_and_bookkeeping_make_no_event() {
    Node node = node("n1").build();
    log.put(node, service("web").build());
    assertThat(
            told(
                log.put(
                    task("web", 1).build(),
                    service("web").registryAuth("x").build(),
                    node.withBookkeeping(node.bookkeeping().withBootId("b")))))
        .isEmpty();
  }

  @Test
  void a_network_is_created_and_allocated_at_the_leaders_time() {
    Applied entry =
        log.put(new NetworkedSwarm().with("n1").network("ingress").withVersion(Version.NONE));
    Instant decided = entry.decidedAt().orElseThrow();
    assertThat(told(entry))
        .containsExactly("network create {name=ingress}", "network update {name=ingress}");
    assertThat(SwarmEvents.of(entry, Instant.EPOCH))
        .extracting(SwarmEvent::time)
        .containsExactly(decided, decided.plusNanos(1));
  }

  @Test
  void a_service_with_an_address_is_created_and_allocated() {
    NetworkedSwarm swarm = new NetworkedSwarm().with("n1");
    swarm.create(publishing(on("web", 0), 8080, 80));
    assertThat(told(log.put(swarm.service("web").withVersion(Version.NONE))))
        .containsExactly("service create {name=web}", "service update {name=web}");
  }

  @Test
  void a_snapshot_tells_the_difference() {
    ClusterState before =
        log.put(service("same").build(), service("gone").build(), node("n1").build()).state();
    log.put(service("new").build(), node("n1").label("a", "b").build());
    log.remove(service("gone").build());
    assertThat(lines(SwarmEvents.between(before, log.state(), Instant.EPOCH)))
        .containsExactly(
            "service remove {name=gone}", "node update {name=n1}", "service create {name=new}");
  }

  @ParameterizedTest
  @CsvSource({
    "type, node service, true",
    "type, serv, false",
    "scope, local, false",
    "event, create, true",
    "event, update, false",
    "service, we, true",
    "service, ab, true",
    "service, eb, false",
    "node, web, true",
    "container, x, false",
    "image, web, false",
    "label, name name=web, true",
    "label, name tier, false",
    "label, name=, false",
    "bogus, x, true"
  })
  void filters_match_as_in_docker(String key, String values, boolean passes) {
    SwarmEvent event =
        new SwarmEvent("service", "create", "abc", Map.of("name", "web"), Instant.EPOCH);
    assertThat(EventQuery.parse("", "", Map.of(key, List.of(values.split(" ")))).matches(event))
        .isEqualTo(passes);
  }
}
