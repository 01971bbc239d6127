package dev.waggle.manager.core.rules.text;

import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountBuilder;
import dev.waggle.model.spec.volume.VolumeOptions;
import dev.waggle.model.task.CheckOutput;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.SecretValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TaskErrorsTest {

  private static final String LONG = "-----BEGIN hush " + "hush".repeat(600);

  private static Driver driver(String option, String value) {
    return new Driver(Optional.empty(), Optional.of(Map.of(option, value)), Extra.NONE);
  }

  private static RetainedSpec spec() {
    VolumeOptions volume =
        new VolumeOptions(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(driver("o", "user=a,auth=hush-volume")),
            Extra.NONE);
    Mount mount =
        MountBuilder.builder().volumeOptions(Optional.of(volume)).extra(Extra.NONE).build();
    ContainerSpec container =
        ContainerSpec.of("app")
            .withArgs(
                Optional.of(
                    List.of("--code=hush-argument", "set -e\nlogin hush", "hush\n  and hush\n")))
            .withEnv(List.of("PEM=" + LONG, "DSN=hush-before{{.Task.Slot}}hush-behind"))
            .withMounts(List.of(mount));
    return spec(container);
  }

  private static RetainedSpec spec(ContainerSpec container) {
    return service("web")
        .task(task ->
            task.withContainerSpec(container).withLogDriver(Optional.of(driver("t", "hush-logs"))))
        .objects()
        .filter(RetainedSpec.class::isInstance)
        .map(RetainedSpec.class::cast)
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "bad value hush-argument|bad value …",
        "the plugin refuses hush-volume|the plugin refuses …",
        "logging driver: invalid token hush-logs|logging driver: invalid token …",
        "mount //nas/a:/v, data: user=a,auth=hu sh: permission denied|mount //nas/a:/v, data: …: permission denied",
        "refused PASSWORD=hush: try mode=host|refused PASSWORD=…: try mode=host",
        "dial https://a:hush@logs: timeout|dial https://…@logs: timeout",
        "logging driver: parsing \"hush-log\": invalid \"syntax\"|logging driver: parsing \"…\": invalid \"syntax\"",
        "cannot run set -e login hush|cannot run …",
        "printed hush and hush|printed …",
        "bad value hush-before1hush-behind|bad value …1…",
        "task: non-zero exit (1)|task: non-zero exit (1)"
      })
  void an_error_is_shown_without_values(String error, String shown) {
    assertThat(TaskErrors.redact(error, spec())).isEqualTo(shown);
  }

  /** These error texts were stored by released versions. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "failed to expand templated secret x1: template: expansion:1:2: executing \"expansion\" at <.hush>: can't evaluate field hush",
        "failed to expand templated config x1: template: expansion:1: function \"hush\" not defined",
        "expanding mounts failed: expanding volume driver config: template: expansion:1:2: at <.hush>",
        "expanding hostname failed: template: expansion:1:2: at <.hush>",
        "cannot run set -e\nlogin hush: exec: \"set -e\nlogin hush\""
      })
  void nothing_of_a_template_or_a_script_is_shown(String error) {
    String shown = TaskErrors.redact(error, spec());
    assertThat(shown).doesNotContain("hush");
    if (error.contains("template")) {
      String row = TaskErrors.redactAll("preparing: " + error);
      assertThat(row).startsWith("preparing: ").doesNotContain("hush");
      assertThat(TaskErrors.redactAll(row)).isEqualTo(row).isEqualTo("preparing: " + shown);
    }
  }

  @Test
  void the_output_of_a_check_is_shown_unless_the_task_can_read_a_secret_or_config() {
    String error = CheckOutput.append("unhealthy", "refused");
    assertThat(TaskErrors.redact(error, spec())).isEqualTo(error);

    for (String json : List.of("{\"Secrets\":[{}]}", "{\"Configs\":[{}]}")) {
      RetainedSpec reading = spec(EngineJson.api().fromJson(json, ContainerSpec.class));
      assertThat(TaskErrors.redact(error, reading))
          .startsWith("unhealthy")
          .doesNotContain("refused");
      assertThat(TaskErrors.redact("unhealthy", reading)).isEqualTo("unhealthy");
    }
  }

  @Test
  void a_value_is_found_in_the_output_of_a_check_that_lost_its_beginning() {
    assertThat(TaskErrors.redact(CheckOutput.append("unhealthy", "…h-argument is bad"), spec()))
        .isEqualTo(CheckOutput.append("unhealthy", "… is bad"));
  }

  @Test
  void a_value_is_found_in_an_error_that_was_cut() {
    assertThat(TaskErrors.redact(ReportLimits.text("invalid " + LONG), spec()))
        .doesNotContain("hush");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "starting: mount a:/v, data: u=a,p=hu: sh,x=1: no such device: exit code 128|starting: mount a:/v, data: …: no such device: exit code 128",
        "starting: mount a:/v, data: hush|starting: mount a:/v, data: …",
        "starting: mount a:/v, data: u=a,p=hush…|starting: mount a:/v, data: …",
        "starting: exec: \"app -p hush\": executable file not found|starting: exec: \"…\": executable file not found",
        "preparing: invalid variable: A=hu:sh: exit code 1|preparing: invalid variable: A=…: exit code 1",
        "invalid mount config for type \"bind\": bad \"bind\"|invalid mount config for type \"bind\": bad \"…\"",
        "invalid mount config for type \"hush\"|invalid mount config for type \"…\"",
        "rpc error: code = Unknown desc = gone|rpc error: code = Unknown desc = gone"
      })
  void a_message_is_cleaned_without_its_spec_and_then_stays(String stored, String cleaned) {
    assertThat(TaskErrors.redactAll(stored)).isEqualTo(cleaned);
    assertThat(TaskErrors.redactAll(cleaned)).isEqualTo(cleaned);
  }

  @Test
  void the_words_of_a_secret_driver_are_neither_shown_nor_kept() {
    String error = "driver vault: " + SecretValue.refused("bad token hush").error();
    String shown = TaskErrors.redact(error, spec());
    assertThat(shown).startsWith("driver vault: ").doesNotContain("hush");
    assertThat(TaskErrors.redactAll(error)).isEqualTo(TaskErrors.redactAll(shown)).isEqualTo(shown);
  }
}
