package dev.waggle.manager.core.membership.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.agents.logs.LogSettings;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.protocol.logs.LogRules;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsChangeTest {
  private final CommandRunner runner = ClusterCommandsTest.founded();

  private static SettingsChange of(String json) {
    return EngineJson.api().fromJson(json, SettingsChange.class);
  }

  private Cluster.Settings settings() {
    return runner.state().cluster().orElseThrow().bookkeeping().settings();
  }

  @Test
  void what_is_named_is_changed_and_answered() {
    SettingsChange.Settings answer = runner.done(of("{\"Grace\":90000000000}").command());

    assertThat(settings())
        .isEqualTo(
            new Cluster.Settings(Duration.ofSeconds(90), false, false, Duration.ofDays(7), true));
    assertThat(EngineJson.api().toJson(answer))
        .isEqualTo(
            "{\"Grace\":90000000000,\"Rebalance\":false,\"Cleanup\":false,\"CleanupAfter\":604800000000000,\"IPv6\":true,\"Encrypt\":false,\"KeepLogs\":true,\"LogsMaxAge\":604800000000000,\"LogsMaxSize\":1073741824}");
  }

  @Test
  void what_an_older_version_has_stored_reads_as_the_defaults_without_ipv6() {
    assertThat(EngineJson.log().fromJson("{\"Grace\":30000000000}", Cluster.Settings.class))
        .isEqualTo(
            new Cluster.Settings(Duration.ofSeconds(30), false, false, Duration.ofDays(7), false));
  }

  @Test
  void ipv6_is_closed_and_opened() {
    assertThat(runner.done(of("{\"IPv6\":false}").command()).ipv6()).isFalse();
    assertThat(runner.done(of("{\"IPv6\":true}").command()).ipv6()).isTrue();
  }

  @Test
  void encryption_is_a_label_that_only_the_setting_removes() {
    assertThat(runner.done(of("{\"Encrypt\":true}").command()).encrypt()).isTrue();
    Cluster cluster = runner.state().cluster().orElseThrow();
    assertThat(cluster.spec().labelsOrEmpty()).containsEntry("dev.waggle.encrypt", "on");

    runner.done(
        ClusterCommands.update(cluster.version().index(), ClusterSpec.DEFAULT, TokenRotation.NONE));
    assertThat(runner.done(of("{\"IPv6\":false}").command()).encrypt()).isTrue();

    assertThat(runner.done(of("{\"Encrypt\":false}").command()).encrypt()).isFalse();
    assertThat(runner.state().cluster().orElseThrow().spec().labelsOrEmpty()).isEmpty();
  }

  @Test
  void the_settings_for_logs_are_labels_too_which_a_swarm_update_keeps() {
    runner.done(
        of("{\"KeepLogs\":false,\"LogsMaxAge\":60000000000,\"LogsMaxSize\":2000000}").command());
    Cluster cluster = runner.state().cluster().orElseThrow();
    assertThat(cluster.spec().labelsOrEmpty()).hasSize(3);
    runner.done(
        ClusterCommands.update(cluster.version().index(), ClusterSpec.DEFAULT, TokenRotation.NONE));

    assertThat(LogSettings.of(runner.state()))
        .isEqualTo(new LogRules(false, Duration.ofMinutes(1), 2_000_000, List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"LogsMaxAge\":0", "\"LogsMaxAge\":60000000001", "\"LogsMaxSize\":1000"})
  void a_limit_for_logs_that_would_delete_them_all_is_refused(String field) {
    assertThatThrownBy(() -> of("{" + field + "}").command())
        .hasMessageContaining("invalid LogsMax");
  }

  @Test
  void what_is_so_already_changes_nothing() {
    Cluster before = runner.state().cluster().orElseThrow();

    runner.done(of("{\"Grace\":30000000000,\"Rebalance\":false}").command());

    assertThat(runner.state().cluster()).containsSame(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                       | nothing to change: set Grace, Rebalance, Cleanup, CleanupAfter, IPv6, Encrypt, KeepLogs, LogsMaxAge or LogsMaxSize
          {"Grace":4999999999}     | invalid Grace: must be between 5 seconds and 24 hours
          {"Grace":86400000000001} | invalid Grace: must be between 5 seconds and 24 hours
          {"CleanupAfter":0}       | invalid CleanupAfter: must be at least 1 minute
          {"Grace":-1}             | invalid Grace: must be between 5 seconds and 24 hours
          """)
  void what_cannot_be_is_refused(String json, String message) {
    RejectedException refused =
        catchThrowableOfType(RejectedException.class, () -> of(json).command());

    assertThat(refused.rejection().message()).isEqualTo(message);
  }
}
