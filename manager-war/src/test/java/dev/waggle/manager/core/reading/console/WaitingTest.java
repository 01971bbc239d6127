package dev.waggle.manager.core.reading.console;

import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.reading.console.Viewing.CPU;
import static dev.waggle.manager.core.reading.console.Viewing.MB;
import static dev.waggle.manager.core.reading.console.Viewing.decided;
import static dev.waggle.manager.core.reading.console.Viewing.web;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.task.TaskState;
import org.junit.jupiter.api.Test;

/** Tests the reasons shown for tasks that the real scheduler left pending. */
class WaitingTest {
  @Test
  void long_hostnames_do_not_cut_off_the_last_nodes_reason() {
    String domain = "productionserver";
    ClusterState state =
        decided(
            node("a" + domain).resources(CPU, MB),
            node("b" + domain).resources(CPU, MB),
            node("c" + domain).resources(CPU, MB),
            service("web").reserve(2 * CPU, 512 * MB));

    assertThat(web(state).rows().getFirst().why().orElseThrow())
        .hasSizeGreaterThan(200)
        .endsWith("needed");
  }

  @Test
  void a_lack_of_memory_is_told_with_numbers_and_what_would_help() {
    ClusterState state =
        decided(
            node("host1").resources(4 * CPU, 802 * MB),
            node("host2").resources(4 * CPU, 822 * MB),
            service("web").replicas(4).reserve(0, 512 * MB),
            task("web", 1).on("host1"),
            task("web", 2).on("host2"));

    ServiceView web = web(state);
    assertThat(web.service().health()).isEqualTo(Health.WARN);
    assertThat(web.service().why())
        .hasValue(
            "2 of 4 tasks are pending: no node has 512 MB of memory free; the most is 310 MB on host2.");
    assertThat(web.detail().help())
        .containsExactly(
            "Reserve 202 MB less memory for web: then host2 has room for a task.",
            "Add a node like host2.");
    assertThat(web.rows().get(2).state()).isEqualTo("waiting");
    assertThat(web.rows().get(2).why())
        .hasValue(
            "host2: 310 MB of memory free, 512 MB needed · host1: 290 MB of memory free, 512 MB needed");
  }

  @Test
  void a_node_that_the_constraints_rule_out_is_not_the_one_with_most_free() {
    ServiceView web =
        web(
            decided(
                node("big").resources(4 * CPU, 500 * MB),
                node("ssd").label("disk", "ssd").resources(4 * CPU, 100 * MB),
                service("web").constraints("node.labels.disk==ssd").reserve(0, 512 * MB)));

    assertThat(web.service().health()).isEqualTo(Health.BAD);
    assertThat(web.service().why().orElseThrow())
        .endsWith("no eligible node has 512 MB of memory free; the most is 100 MB on ssd.");
    assertThat(web.detail().refusals().get(1).text()).startsWith("does not meet node.labels.disk");
    assertThat(web.detail().help()).contains("Add a larger node.");
  }

  @Test
  void a_task_that_waits_beside_the_one_it_replaces_advises_to_stop_first() {
    ServiceFixture release = service("web").port("host", 80).image("redis").specVersion(5);
    ServiceView web =
        web(
            decided(
                node("n1"),
                service("web").port("host", 80).specOnly(),
                release.updating(c -> c.withOrder("start-first")).asked(5),
                task("web", 1).on("n1"),
                task("web", 1).named("new").specVersion(5).observed(TaskState.PENDING)));

    assertThat(web.detail().help())
        .startsWith("Stop the old task first: docker service update --update-order stop-first web");
  }

  @Test
  void no_resource_is_blamed_that_some_node_has_enough_of() {
    ServiceView web =
        web(
            decided(
                node("a").resources(CPU, 4_096 * MB),
                node("b").resources(4 * CPU, 400 * MB),
                service("web").reserve(2 * CPU, 512 * MB)));

    assertThat(web.service().why())
        .hasValue(
            "1 of 1 task is pending: no node has room; b: 400 MB of memory free, 512 MB needed.");
  }

  @Test
  void only_the_constraint_that_no_node_meets_is_named() {
    ServiceView web =
        web(
            decided(
                node("a"),
                node("b").down(),
                service("web").constraints("node.role==worker", "node.labels.gpu==yes")));

    assertThat(web.service().why().orElseThrow())
        .contains("no node meets node.labels.gpu")
        .doesNotContain("role");
    assertThat(web.detail().help()).noneMatch(help -> help.contains("Bring"));
  }

  @Test
  void the_one_eligible_node_is_named_when_it_is_drained() {
    ServiceView web =
        web(
            decided(
                node("a"), node("b").drained(), service("web").constraints("node.hostname==b")));

    assertThat(web.service().why())
        .hasValue("1 of 1 task is pending: only b is eligible, and it is Drained.");
    assertThat(web.detail().help()).containsExactly("Set b to active.");
  }

  @Test
  void a_global_task_gets_the_answer_of_its_own_node() {
    ServiceView web =
        web(
            decided(
                node("a"),
                node("b").resources(CPU, 100 * MB),
                node("c").resources(CPU, 200 * MB),
                service("web").global().reserve(0, 512 * MB)));

    assertThat(web.rows())
        .extracting(TasksView.Row::name, row -> row.why().orElse(""))
        .containsExactly(
            tuple("web.a", ""),
            tuple("web.b", "b: 100 MB of memory free, 512 MB needed"),
            tuple("web.c", "c: 200 MB of memory free, 512 MB needed"));
  }

  @Test
  void explain_tells_each_nodes_answer_also_of_a_service_that_is_well() {
    ClusterState state =
        decided(
            node("a"),
            node("b"),
            node("c").down(),
            service("web").maxReplicasPerNode(1),
            task("web", 1).on("a"));

    ServiceReport report = new Views(state, RuntimeFacts.NONE).explain("web");

    assertThat(report.why()).isEmpty();
    assertThat(report.slots()).isEmpty();
    assertThat(report.nodes())
        .extracting(ServiceReport.NodeAnswer::accepts)
        .containsExactly(false, true, false);
    assertThat(report.nodes().get(2).text()).isEqualTo("Down");
  }
}
