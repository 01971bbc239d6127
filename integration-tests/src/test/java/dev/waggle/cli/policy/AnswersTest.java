package dev.waggle.cli.policy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.reading.console.Ref;
import dev.waggle.manager.core.reading.console.ServiceReport;
import dev.waggle.manager.core.reading.console.TasksView;
import dev.waggle.manager.core.reading.forecast.ManagersLeft;
import dev.waggle.manager.core.reading.forecast.Outage;
import dev.waggle.manager.core.reading.policy.PolicyReport;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The CLI cannot import the manager's records, so its own must parse their JSON. */
class AnswersTest {
  private static <T> T read(Object written, Class<T> type) {
    return EngineJson.api().fromJson(EngineJson.api().toJson(written), type);
  }

  private static String explained(List<PolicyReport> policies) {
    TasksView.Row task =
        new TasksView.Row(
            "t",
            "web.1",
            "web",
            1,
            Health.BAD,
            "failed",
            Optional.of("h2"),
            "nginx",
            Instant.EPOCH,
            Optional.of("ERROR"),
            2,
            Optional.of("CHAIN"));
    ServiceReport report =
        new ServiceReport(
            1,
            new Ref("s", "web"),
            Health.BAD,
            "SUMMARY",
            Optional.of("WHY"),
            Optional.empty(),
            List.of("HELP"),
            List.of(new ServiceReport.NodeAnswer(new Ref("n", "h1"), false, "FULL")),
            2,
            List.of(task),
            3,
            policies);
    return String.join("\n", read(report, ServiceAnswer.class).lines());
  }

  @Test
  void the_settings_are_read_as_the_leader_writes_them() {
    Setting.Values values =
        read(SettingsChange.Settings.of(ClusterState.empty()), Setting.Values.class);

    assertThat(values)
        .usingRecursiveComparison()
        .isEqualTo(SettingsChange.Settings.of(ClusterState.empty()));
  }

  @Test
  void every_text_of_a_service_is_printed() {
    var fact = new PolicyReport.PolicyFact("FACT", Optional.of(Instant.EPOCH), true);

    assertThat(explained(List.of()))
        .contains(
            "web: SUMMARY",
            "WHY",
            "HELP",
            "web.1 on h2: failed (ERROR)",
            "CHAIN",
            "h1: FULL",
            "2 more nodes",
            "3 more tasks");
    assertThat(
            explained(List.of(new PolicyReport("LABEL", "NEXT", Optional.empty(), List.of(fact)))))
        .contains("LABEL: NEXT", "! 1970-01-01T00:00:00Z  FACT");
  }

  @Test
  void every_text_of_an_outage_is_printed_and_advice_once() {
    var managers = new ManagersLeft(3, 2, 2, 0, true, "QUORUM");
    var rows = List.of(new Outage.Affected("db", "stops", "WHY"));
    var report =
        new Outage.OfNodes(
            List.of(
                new Outage("FIRST", managers, rows, 3, List.of(), List.of("ADVICE")),
                new Outage("SECOND", managers, List.of(), 0, List.of(), List.of("ADVICE"))),
            4);

    assertThat(String.join("\n", read(report, OutagesAnswer.class).lines()))
        .containsSubsequence("FIRST", "WHY", "2 more", "QUORUM", "SECOND", "No site", "out: 4")
        .containsOnlyOnce("ADVICE");
  }

  @Test
  void every_move_is_printed() {
    var moves = List.of(new RebalanceReport.ListedMove("web", 2, "h1", "h2", true));
    var report =
        new RebalanceReport(
            true, moves, moves, List.of(new RebalanceReport.Staying("db", "WHY")), 4);

    assertThat(String.join("\n", read(report, RebalanceAnswer.class).lines()))
        .contains(
            "is on", "Moving now", "Next", "web.2 from h1 to h2", "db: WHY", "4 more services");
  }
}
