package dev.waggle.manager.core.reading.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.reading.monitor.Exposition;
import dev.waggle.manager.core.reading.monitor.UsageMetrics;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.UsageAnswer;
import dev.waggle.model.usage.UsageChart;
import dev.waggle.model.usage.UsageFigure;
import dev.waggle.model.usage.UsageHint;
import dev.waggle.model.usage.Use;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsageViewTest {
  private static final long MB = 1 << 20;
  private static final long MILLI = 1_000_000;

  private final PolicyWorld world = new PolicyWorld();

  private void deploy(String name, int replicas, String resources) {
    world.deploy(
        EngineJson.api()
            .fromJson(
                "{'Name':'%s','TaskTemplate':{'ContainerSpec':{'Image':'a'},'Resources':{%s}}}"
                    .formatted(name, resources)
                    .replace('\'', '"'),
                ServiceSpec.class)
            .withReplicas(replicas));
  }

  private void use(long millis, long megabytes, long seconds) {
    world.use(_ -> Use.of(millis * MILLI, megabytes * MB));
    world.pass(seconds);
  }

  private UsageAnswer ask(String query) {
    return UsageView.of(
        world.state(),
        world.figures(),
        world.now().wallClock(),
        UsageQuery.of(
            Stream.of(query.split("&"))
                .map(pair -> pair.split("=", -1))
                .collect(Collectors.toMap(pair -> pair[0], pair -> List.of(pair[1])))));
  }

  private UsageAnswer.ServiceUsage web() {
    return ask("service=web&show=charts").services().getFirst();
  }

  private String metrics() {
    return Exposition.of(UsageMetrics.of(world.state(), world.figures()));
  }

  @Test
  void the_largest_user_comes_first_beside_its_reservation_and_limit() {
    deploy("db", 1, "");
    deploy("web", 3, "'Reservations':{'NanoCPUs':50000000},'Limits':{'NanoCPUs':200000000}");
    use(100, 64, 20);

    assertThat(web().cpu())
        .isEqualTo(
            new UsageFigure(
                OptionalLong.of(300 * MILLI),
                OptionalLong.of(150 * MILLI),
                OptionalLong.of(600 * MILLI)));
    assertThat(ask("limit=1").services())
        .map(UsageAnswer.ServiceUsage::name)
        .containsExactly("web");
    assertThat(ask("limit=1").moreNodes()).isEqualTo(2);
    assertThat(ask("show=tasks&sort=name").tasks())
        .map(UsageAnswer.TaskUsage::name)
        .containsExactly("db.1", "web.1", "web.2", "web.3");
    assertThat(ask("node=n2&service=web,gone").services().getFirst().memory().used())
        .hasValue(64 * MB);
    assertThat(metrics())
        .contains(
            "waggle_service_cpu_used_cores{service=\"web\"} 0.3\n",
            "waggle_service_cpu_limit_cores{service=\"web\"} 0.6\n",
            "waggle_node_engine_disk_bytes{node=\"n1\",");
  }

  @Test
  void the_metrics_name_the_three_largest_tasks_of_each_node() {
    world.set("n2", Availability.DRAIN);
    deploy("web", 10, "");
    world.use(task -> task.slot() == 10 ? Use.UNKNOWN : Use.of(1, task.slot()));
    world.pass(20);

    assertThat(samples("waggle_task_memory_used_bytes{node=\"n1\""))
        .containsExactly("task=\"web.9\"} 9", "task=\"web.7\"} 7", "task=\"web.5\"} 5");
    assertThat(samples("waggle_task_memory_used_bytes{node=\"n3\""))
        .containsExactly("task=\"web.8\"} 8", "task=\"web.6\"} 6", "task=\"web.4\"} 4");
    assertThat(samples("waggle_node_tasks_memory_used_bytes{"))
        .containsExactlyInAnyOrder("} 25", "} 0", "} 20");
  }

  /** Returns what follows the node's labels in the lines that begin so. */
  private Stream<String> samples(String start) {
    return metrics()
        .lines()
        .filter(line -> line.startsWith(start))
        .map(line -> line.replaceFirst(".*node_id=\"[^\"]*\",?", ""));
  }

  @Test
  void old_figures_are_missing_and_leave_a_gap() {
    deploy("web", 2, "");
    use(100, 64, 60);
    world.stopMeasuring();
    world.pass(30);
    assertThat(web().cpu().used()).isEmpty();
    assertThat(ask("node=n1").nodes().getFirst().missing())
        .contains("this leader has no recent figures from it");
    assertThat(metrics())
        .doesNotContain("used_cores{", "used_bytes{")
        .contains("unmeasured{service=\"web\"} 2");

    world.use(task -> task.slot() == 1 ? Use.of(1, 1) : Use.UNKNOWN);
    world.pass(60);
    assertThat(web().measured()).isOne();
    use(100, 64, 20);
    assertThat(web().chart().orElseThrow().points())
        .allMatch(point -> point.memoryBytes().orElseThrow() == 128 * MB)
        .map(point -> Duration.between(point.at(), world.now().wallClock()).toSeconds())
        .containsExactly(170L, 140L, 110L, 20L);
  }

  @Test
  void a_chart_has_an_hour_and_marks_what_happened_in_it() {
    deploy("web", 1, "");
    use(100, 64, 4_000);
    world.scale("web", 2);
    world.force("web");
    world.pass(30);
    world.end(world.running("web"), TaskState.FAILED);

    UsageChart chart = web().chart().orElseThrow();
    assertThat(chart.points()).hasSize(120);
    assertThat(chart.marks())
        .map(mark -> mark.kind() + ": " + mark.text())
        .containsExactly(
            "scale: scaled from 1 to 2", "deploy: updated", "restart: web.1 failed (and 1 more)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'Limits':{'MemoryBytes':134217728}       | 10  | 120 | 20  | --limit-memory 192M
          'Limits':{'MemoryBytes':134217728}       | 10  | 100 | 700 | ""
          'Limits':{'NanoCPUs':200000000}          | 195 | 10  | 30  | ""
          'Limits':{'NanoCPUs':200000000}          | 195 | 10  | 120 | --limit-cpu 0.3
          'Reservations':{'MemoryBytes':536870912} | 10  | 100 | 500 | ""
          'Reservations':{'MemoryBytes':536870912} | 10  | 100 | 700 | --reserve-memory 128M
          'Reservations':{'MemoryBytes':536870912} | 10  | 400 | 700 | ""
          'Reservations':{'NanoCPUs':100000000}    | 400 | 10  | 700 | --reserve-cpu 0.48
          'Limits':{'MemoryBytes':536870912}       | 10  | 450 | 700 | --reserve-memory 512M
          """)
  void a_hint_has_a_number_to_type(
      String resources, long millis, long megabytes, long seconds, String typed) {
    deploy("web", 2, resources);
    use(millis, megabytes, seconds);
    assertThat(
            web().hints().stream()
                .map(hint -> hint.option() + " " + hint.value())
                .collect(Collectors.joining()))
        .isEqualTo(typed);
  }

  @Test
  void a_hint_forgets_the_figures_of_an_earlier_spec() {
    deploy("web", 2, "");
    use(10, 900, 700);
    world.hang(_ -> true);
    world.force("web");
    world.pass(100);
    world.hang(_ -> false);
    use(10, 10, 700);
    assertThat(web().hints()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "limit=0, invalid limit",
    "limit=501, invalid limit",
    "sort=disk, invalid sort",
    "show=all, invalid show",
    "service=x, not found",
    "node=x, not found",
    "stack=x, not found"
  })
  void a_wrong_query_is_refused(String query, String why) {
    assertThatThrownBy(() -> ask(query))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(why);
  }

  @Test
  void a_hint_reserves_no_more_than_the_node_has_left() {
    long size = Measure.CPU.of(world.state().nodes().iterator().next().description().resources());
    deploy("db", 3, "'Reservations':{'NanoCPUs':%d}".formatted(size - 700 * MILLI));
    deploy("web", 1, "");
    use(900, 10, 700);
    assertThat(web().hints()).map(UsageHint::value).containsExactly("0.7");
  }

  @Test
  void a_machine_s_use_stands_against_its_size_and_not_the_node_s_share() {
    use(0, 0, 10);
    assertThat(ask("node=n1").nodes().getFirst().cpu().limit()).hasValue(64_000 * MILLI);
  }

  @Test
  void a_hint_says_if_it_moves_the_target_of_autoscaling() {
    deploy("web", 1, "'Limits':{'MemoryBytes':134217728}");
    world.deploy(
        world
            .stored("web")
            .spec()
            .withLabels(
                Map.of("dev.waggle.autoscale", "1-2", "dev.waggle.autoscale.memory", "70%")));
    use(10, 120, 20);
    assertThat(web().hints().getFirst().text()).endsWith("raises the target of autoscaling");
  }
}
