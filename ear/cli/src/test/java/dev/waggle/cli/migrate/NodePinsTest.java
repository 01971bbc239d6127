package dev.waggle.cli.migrate;

import static dev.waggle.cli.migrate.Recorded.here;
import static dev.waggle.cli.migrate.Recorded.joined;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A worker chooses its host name, so that alone gets it neither pinned services nor labels. */
class NodePinsTest {
  private Inventory docker;
  private Node machine;
  private Node namesake;

  @BeforeEach
  void reads_the_recording() throws Exception {
    docker = Recorded.docker(28, UnaryOperator.identity());
    machine = joined(docker, "host2", Role.WORKER);
    namesake =
        machine
            .withId(new NodeId("1".repeat(25)))
            .withStatus(machine.status().withAddr("10.9.9.9"));
  }

  @Test
  void a_machine_that_has_joined_is_pinned_by_its_new_id() throws Exception {
    Step step = step("pinned", List.of(machine));

    assertThat(Constraints.of(step.service().orElseThrow()))
        .containsExactly("node.id==" + machine.id());
    assertThat(said(step)).contains(machine.id() + " (host2 at 10.66.0.2)");
  }

  @Test
  void until_it_joins_no_node_can_take_its_place_and_then_the_next_run_pins_it() throws Exception {
    Service waiting = created();
    assertThat(List.of(machine, namesake)).noneMatch(it -> Constraints.allow(waiting.spec(), it));
    assertThat(step("pinned", List.of(), waiting).action()).isEqualTo(Step.Action.LATER);

    ServiceSpec pinned = written(step("pinned", List.of(machine), waiting));

    assertThat(Constraints.of(pinned)).containsExactly("node.id==" + machine.id());
    assertThat(step("pinned", List.of(machine), waiting.withSpec(pinned)).action())
        .isEqualTo(Step.Action.SAME);
  }

  @Test
  void a_worker_at_another_address_gets_only_the_lines_that_confirm_it() throws Exception {
    Step pin = step("pinned", List.of(namesake), created());
    Step labels = step("host2", List.of(namesake));

    assertThat(List.of(pin, labels))
        .noneMatch(Step::hasChanges)
        .noneMatch(step -> step.action().isSkipped())
        .allSatisfy(step -> assertThat(said(step)).contains("10.9.9.9", "10.66.0.2"));
    assertThat(said(pin)).contains("--constraint-add node.id==" + namesake.id() + " pinned");
    assertThat(said(labels)).contains("--label-add disk=ssd --label-add zone=b " + namesake.id());
  }

  @Test
  void two_nodes_with_one_host_name_are_not_guessed_even_if_one_is_down() throws Exception {
    Node down = namesake.withStatus(namesake.status().withState(NodeState.DOWN));
    for (Step step :
        List.of(
            step("pinned", List.of(machine, down), created()),
            step("host2", List.of(machine, down)))) {
      assertThat(step.hasChanges()).isFalse();
      assertThat(said(step)).contains(machine.key(), down.key());
    }
  }

  @Test
  void the_row_of_a_node_that_gets_labels_has_its_id_and_address() throws Exception {
    Step step = step("host2", List.of(machine));
    assertThat(step.hasChanges()).isTrue();
    assertThat(step.summary()).contains(machine.key(), "10.66.0.2");
  }

  @Test
  void the_pin_by_host_name_of_an_earlier_import_is_replaced() throws Exception {
    Service earlier =
        created().withSpec(Constraints.replace(created().spec(), List.of("node.hostname==host2")));

    assertThat(Constraints.of(written(step("pinned", List.of(machine), earlier))))
        .containsExactly("node.id==" + machine.id());
  }

  @Test
  void an_excluded_machine_is_excluded_from_the_moment_it_joins() throws Exception {
    docker = Recorded.docker(28, text -> text.replace("node.id==", "node.id!="));

    assertThat(Constraints.allow(created().spec(), machine)).isFalse();
    assertThat(Constraints.of(written(step("pinned", List.of(machine), created()))))
        .containsExactly("node.id!=" + machine.id());
  }

  @Test
  void a_service_with_a_volume_waits_while_two_nodes_have_the_name_of_its_host() throws Exception {
    Node host = joined(docker, "host1", Role.MANAGER);
    ServiceSpec stopped = step("shop_db", List.of()).service().orElseThrow();
    Service db = docker.service("shop_db").orElseThrow().withSpec(stopped);
    Inventory here = here(docker, List.of(host, host.withId(namesake.id())), db);

    assertThat(StartPlan.of(here, List.of("shop_db"))).noneMatch(Step::hasChanges);
  }

  @Test
  void a_pin_whose_machine_docker_has_forgotten_is_reported_with_its_mend() throws Exception {
    Service waiting = created();
    String pin = Constraints.of(waiting.spec()).getFirst();
    forgetsTheMachine(pin);

    Step again = step("pinned", List.of(machine), waiting);

    assertThat(again.action()).isEqualTo(Step.Action.LATER);
    assertThat(List.of(again, step("pinned", List.of(machine))))
        .allSatisfy(step ->
            assertThat(said(step))
                .contains("names no node here", "--constraint-rm " + pin + " --constraint-add"));
  }

  @Test
  void an_exclusion_whose_machine_docker_has_forgotten_is_reported() throws Exception {
    docker = Recorded.docker(28, text -> text.replace("node.id==", "node.id!=x"));

    assertThat(said(step("pinned", List.of(machine)))).contains("excludes none");
  }

  @Test
  void a_start_reports_a_pin_that_names_no_node() throws Exception {
    Service waiting = created();
    Service stopped =
        waiting.withSpec(StoppedServices.stop(waiting.spec(), waiting.endpoint(), Map.of()));

    Step start = StartPlan.of(here(docker, List.of(machine), stopped), List.of()).getFirst();

    assertThat(said(start)).contains("names no node here", "import again");

    Service pinned = stopped.withSpec(written(step("pinned", List.of(machine), stopped)));
    assertThat(StartPlan.of(here(docker, List.of(machine), pinned), List.of()).getFirst().notes())
        .isEmpty();
  }

  private void forgetsTheMachine(String pin) throws Exception {
    String id = pin.substring("node.id==".length());
    docker = Recorded.docker(28, text -> text.replaceAll("(?<!==)" + id, "2".repeat(25)));
  }

  private Service created() {
    ServiceSpec spec = step("pinned", List.of()).service().orElseThrow();
    return docker.service("pinned").orElseThrow().withSpec(spec);
  }

  private Step step(String name, List<Node> nodes, Service... services) {
    return new ImportPlan(docker, false, false)
        .steps(here(docker, nodes, services)).stream()
            .filter(step -> step.subject().name().equals(name))
            .findFirst()
            .orElseThrow();
  }

  private static ServiceSpec written(Step step) {
    assertThat(step.writes()).hasSize(1);
    return (ServiceSpec) step.writes().getFirst().body().orElseThrow();
  }

  private static String said(Step step) {
    return step.summary() + " " + String.join(" ", step.notes());
  }
}
