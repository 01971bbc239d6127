package dev.waggle.manager.core.deciders.allocate;

import static dev.waggle.testing.NetworkFixtures.addresses;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.testing.NetworkFixtures;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Addresses and ports of services and tasks. */
class AllocatorTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2");

  private List<Long> ports(String service) {
    return swarm.service(service).endpoint().portsOrEmpty().stream()
        .map(PortConfig::publishedPortOrZero)
        .toList();
  }

  private List<Task> running() {
    swarm.work();
    return swarm.tasks("web").stream().filter(task -> task.state() == TaskState.RUNNING).toList();
  }

  /** Fills a /29 with a gateway, a VIP and four tasks. */
  private void fillNetwork() {
    swarm.create(overlay("app", "10.9.0.0/29"));
    swarm.create(on("web", 4, "app"));
    assertThat(running()).hasSize(4);
  }

  @Test
  void one_entry_gives_a_service_its_vips_and_its_task_addresses_and_a_node() {
    swarm.create(overlay("app"));
    long before = swarm.state().appliedIndex();
    swarm.create(publishing(on("web", 1, "app", "app"), 8080, 80));

    assertThat(swarm.state().appliedIndex()).isEqualTo(before + 1);
    assertThat(swarm.service("web").endpoint().virtualIpsOrEmpty())
        .map(vip -> vip.addr().orElseThrow())
        .containsExactly("10.0.0.4/24", "10.0.1.2/24");
    Task task = swarm.tasks("web").getFirst();
    assertThat(addresses(task)).containsExactly("10.0.0.5/24", "10.0.1.3/24");
    assertThat(task.attachmentsOrEmpty())
        .map(NetworkAttachment::network)
        .containsExactly(swarm.network("ingress"), swarm.network("app"));
    assertThat(swarm.agent("n2").table.members())
        .map(MemberRow::id)
        .containsExactly(task.id().value());
  }

  @Test
  void a_vip_stays_through_updates_and_goes_with_its_network_or_mode() {
    NetworkId a = swarm.create(overlay("a"));
    NetworkId b = swarm.create(overlay("b"));
    swarm.create(on("web", 1, "a", "b"));
    swarm.done(swarm.updateTo(on("web", 2, "b")));
    assertThat(swarm.service("web").endpoint().vipOn(b)).contains("10.0.2.2/24");
    assertThat(swarm.service("web").endpoint().vipOn(a)).isEmpty();

    swarm.done(
        swarm.updateTo(on("web", 2, "b").withEndpointSpec(EndpointSpec.EMPTY.withMode("dnsrr"))));
    assertThat(swarm.service("web").endpoint().virtualIps()).isEmpty();
  }

  @Test
  void chosen_ports_pass_named_ones_stay_and_are_defended() {
    swarm.create(publishing(on("web", 0), 0, 80, 30_001, 81, 0, 82));
    assertThat(ports("web")).containsExactly(30_000L, 30_001L, 30_002L);

    swarm.newLeader();
    swarm.done(swarm.updateTo(publishing(on("web", 0), 0, 82, 0, 80, 30_000, 83)));
    assertThat(ports("web")).containsExactly(30_002L, 30_003L, 30_000L);
    assertThatThrownBy(() -> swarm.create(publishing(on("other", 0), 30_002, 80)))
        .hasMessageContaining("port '30002' is already in use by service 'web'");
  }

  @Test
  void a_task_waits_for_its_service_s_port() {
    swarm.create(
        publishing(
            on("all", 0),
            LongStream.rangeClosed(30_000, 32_767)
                .flatMap(port -> LongStream.of(port, port))
                .toArray()));
    swarm.create(publishing(on("web", 1), 0, 80));
    assertThat(swarm.tasks("web").getFirst().status().err().orElseThrow())
        .startsWith("no free port");

    swarm.done(ServiceCommands.remove("all"));
    assertThat(running()).hasSize(1);
  }

  @Test
  void a_task_without_an_address_says_so_and_starts_when_one_is_free() {
    fillNetwork();
    swarm.create(on("late", 1, "app"));
    assertThat(swarm.tasks("late").getFirst().status().err().orElseThrow())
        .startsWith("network app: no free address in 10.9.0.0/29");

    swarm.done(ServiceCommands.remove("web"));
    assertThat(swarm.tasks("late").getFirst().nodeId()).isEmpty();
    swarm.work();
    swarm.sendHeartbeats();
    swarm.work();
    assertThat(swarm.tasks("late").getFirst().state()).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void a_service_that_lacks_two_vips_gets_each_when_it_is_free() {
    fillNetwork();
    NetworkId back = swarm.create(overlay("back", "10.8.0.0/29"));
    swarm.create(on("db", 4, "back"));
    swarm.create(on("late", 0, "app", "back"));
    swarm.done(ServiceCommands.remove("db"));
    swarm.sendHeartbeats();
    assertThat(swarm.service("late").endpoint().vipOn(back)).isPresent();
  }

  @Test
  void a_freed_address_rests_while_there_is_another() {
    fillNetwork();
    List<Task> tasks = running();
    swarm.done(ServiceCommands.remove("web"));
    swarm.observes(tasks.get(3), TaskState.SHUTDOWN);
    swarm.pass(1);
    swarm.observes(tasks.get(0), TaskState.SHUTDOWN);

    swarm.create(on("web", 1, "app"));
    assertThat(addresses(swarm.tasks("web").getFirst())).isEqualTo(addresses(tasks.get(3)));
  }

  @Test
  void a_crash_loop_on_a_full_network_goes_on_and_its_history_holds_nothing() {
    fillNetwork();
    swarm.create(on("rival", 1, "app"));
    for (int i = 0; i < 20; i++) {
      swarm.observes(running().get(3), TaskState.FAILED);
      swarm.pass(6);
    }
    assertThat(running()).hasSize(4);
    assertThat(swarm.tasks("web"))
        .hasSizeGreaterThan(4)
        .flatMap(NetworkFixtures::addresses)
        .hasSize(4);
  }

  @Test
  void an_update_gets_through_a_full_network() {
    fillNetwork();
    swarm.create(on("rival", 1, "app"));
    swarm.done(swarm.updateTo(publishing(on("web", 4, "app"), 80, 80)));
    for (int i = 0; i < 60; i++) {
      assertThat(running()).hasSizeGreaterThanOrEqualTo(3);
      swarm.pass(1);
    }
    assertThat(running()).flatMap(NetworkFixtures::addresses).hasSize(8);
  }

  @Test
  void tasks_of_a_node_that_is_down_keep_their_addresses_until_it_says_that_they_ended() {
    fillNetwork();
    swarm.agent("n2").runs = false;
    swarm.pass(100);
    assertThat(swarm.tasks("web")).filteredOn(Allocator::awaitsAllocation).hasSize(2);

    swarm.agent("n2").runs = true;
    swarm.sendHeartbeats();
    swarm.work();
    assertThat(swarm.tasks("web")).noneMatch(Allocator::awaitsAllocation);
  }

  @Test
  void an_evicted_task_keeps_its_address_until_its_container_has_stopped() {
    fillNetwork();
    Task task = running().get(0);
    swarm.write(draft ->
        draft.put(
            task.withStatus(
                task.status()
                    .withState(TaskState.REJECTED)
                    .withMessage(FrozenText.EVICTED.text()))));
    assertThat(addresses(swarm.tasks("web").getFirst())).hasSize(1);

    swarm.observes(task, TaskState.SHUTDOWN);
    assertThat(addresses(swarm.tasks("web").getFirst())).isEmpty();
  }

  @Test
  void each_network_of_a_task_counts_against_the_limit_of_objects() {
    swarm.create(overlay("app"));
    long before = swarm.state().desiredObjects();
    swarm.create(publishing(on("web", 10, "app"), 80, 80));
    assertThat(swarm.state().desiredObjects() - before).isEqualTo(1 + 10 * 3);
  }

  @Test
  void what_is_not_there_is_refused_in_docker_s_words() {
    swarm.create(on("web", 0));
    assertThatThrownBy(() -> swarm.create(on("a", 1, "nosuch")))
        .hasMessage("network nosuch not found");
    assertThatThrownBy(() -> swarm.done(swarm.updateTo(on("web", 1, "ingress"))))
        .hasMessageEndingWith(
            "Service cannot be explicitly attached to the ingress network \"ingress\"");
    swarm.removeNetwork("ingress");
    assertThatThrownBy(() -> swarm.create(publishing(on("a", 1), 80, 80)))
        .hasMessageEndingWith("service needs ingress network, but no ingress network is present");
  }

  @Test
  void a_service_does_not_go_back_to_a_removed_network() {
    NetworkId app = swarm.create(overlay("app"));
    swarm.create(on("web", 0, "app"));
    swarm.done(swarm.updateTo(on("web", 0)));
    swarm.removeNetwork("app");
    ServiceUpdate back =
        new ServiceUpdate(
            swarm.service("web").version().index(), on("web", 0), Optional.empty(), AuthFrom.SPEC);
    assertThatThrownBy(() -> swarm.done(ServiceCommands.rollback("web", back)))
        .hasMessage("network " + app + " not found");
  }
}
