package dev.waggle.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Overrides, {@code extends} and {@code include}. */
class MergingTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          command     | [a]            | [b]              | [b]                  |
          labels      | [a=1, b=1]     | {b: 2}           | {a: 1, b: 2}         |
          dns_search  | a              | [b]              | [a, b]               |
          volumes     | [/a:/a, /b:/b] | [/c:/a:ro]       | [/c:/a:ro, /b:/b]    |
          extra_hosts | {a: 1.1.1.1}   | [b:1.1.1.2]      | [a:1.1.1.1, b:1.1.1.2] |
          deploy      | {replicas: 2}  | {replicas: 0}    | {replicas: 0}        |
          user        | a              | !reset null      | absent               |
          logging     | {driver: a, options: {b: c}} | {driver: b} | {driver: b} |
          logging     | {driver: a}    | {options: {b: c}} | {driver: a, options: {b: c}} | {driver: a}
          ports       | [1-2:5-6]      | [2:7/udp]        | [1:5, 2:6, 2:7/udp]  | [1:5, 2:7/udp]
          ports       | [1:1]          | !override [2:2]  | [2:2]                | [1:1, 2:2]
          ports       | [1:1]          | !reset []        | absent               | [1:1]
          tty         | true           | false            | false                | true
          environment | [A=a]          | [A=]             | {A: }                | {A: a}
          healthcheck | {test: a}      | {test: b}        | {test: b} | {test: [CMD-SHELL, a, CMD-SHELL, b]}
          """)
  void an_override_merges_by_key_and_dialect(
      String key, String base, String over, String compose, @Nullable String docker) {
    Folder folder =
        Folder.web(key + ": " + base)
            .file("compose.override.yaml", Folder.WEB + "    " + key + ": " + over);
    assertThat(folder.at("web." + key)).isEqualTo(compose);
    assertThat(folder.in(Dialect.DOCKER).at("web." + key))
        .isEqualTo(docker == null ? compose : docker);
    assertThat(folder.notes().contains("dialect compose")).isEqualTo(docker != null);
  }

  @Test
  void docker_sorts_the_mounts_of_an_overridden_service_and_reads_env_files_first() {
    Folder folder =
        Folder.web("volumes: [/z, /a]\nenvironment: [A=own]")
            .file("compose.override.yaml", Folder.WEB + "    env_file: e")
            .file("e", "A=file");
    assertThat(folder.at("web")).contains("[/z, /a]", "A: own");
    assertThat(folder.in(Dialect.DOCKER).at("web")).contains("[/a, /z]", "A: file");
    assertThat(folder.notes()).contains("replaced by a later env_file");
  }

  @Test
  void only_compose_merges_the_documents_of_a_file() {
    Folder folder = Folder.of(Folder.WEB + "---\nservices: {web: {user: a}}\n---\n");
    assertThat(folder.at("web.user")).isEqualTo("a");
    assertThat(folder.in(Dialect.DOCKER).at("web.user")).isEqualTo("absent");
    assertThat(folder.notes()).contains("only the first document");
  }

  @Test
  void an_extended_service_keeps_the_paths_and_lines_of_its_file() {
    Folder folder =
        Folder.web("extends: {file: lib/base.yml, service: b}\nuser: !reset")
            .set("HOME", "/home")
            .file("lib/e", "A=a")
            .file(
                "lib/base.yml",
                """
                services:
                  a: {user: a, env_file: e, volumes: [./d:/d, ../../u:/u, ~/h:/h]}
                  b: {extends: a}
                """);
    assertThat(folder.at("web"))
        .isEqualTo("{image: web, volumes: [./lib/d:/d, ../u:/u, /home/h:/h], environment: {A: a}}");
    assertThat(folder.notes()).contains("lib/base.yml:2: services.web.volumes[0]");
  }

  @Test
  void an_included_project_has_its_own_variables_below_the_outer_ones() {
    Folder folder =
        Folder.of("include: [db/c.yml]\nservices: {db: {user: '${B:-outer}'}}")
            .file(".env", "A=outer")
            .file("db/.env", "A=inner\nB=inner")
            .file("db/c.yml", "services: {db: {image: $A, user: u, environment: [B]}}");
    assertThat(folder.at("db")).isEqualTo("{image: outer, user: outer, environment: {B: inner}}");
  }

  @Test
  void a_file_that_is_included_twice_counts_once() {
    Folder folder =
        Folder.of("include: [a, a]")
            .file("a", Folder.WEB + "    group_add: [g]\n    ports: [80:80]");
    assertThat(folder.at("web")).isEqualTo("{image: web, group_add: [g], ports: [80:80]}");
  }

  @Test
  void missing_compose_files_are_the_only_errors() {
    LoadedStack loaded =
        Folder.of("include: [a]\nservices: {web: {extends: {file: b, service: s}}}").load();
    assertThat(loaded.missing()).extracting(Input::name).containsExactly("a", "b");
    assertThat(loaded.notes()).hasSize(2);
  }

  @Test
  void a_url_is_refused() {
    assertThat(Folder.of("include: [https://u:hunter2@example.invalid/c]").notes())
        .contains("download")
        .doesNotContain("hunter2");
  }

  @Test
  void secrets_and_configs_of_inactive_profiles_are_not_read() {
    Folder folder =
        Folder.of(
                """
                services:
                  web: {image: a, secrets: [{source: both}]}
                  debug: {image: a, profiles: [debug], secrets: [both, own], configs: [{source: both}]}
                secrets: {both: {file: a}, own: {file: b}, unnamed: {file: c}}
                configs: {both: {file: missing}}
                """)
            .file("a", "a")
            .file("b", "b")
            .file("c", "c");
    assertThat(folder.load().isRefused()).isFalse();
    assertThat(folder.touched().files()).containsOnlyKeys("compose.yaml", "a", "c");
    assertThat(folder.in(Dialect.DOCKER).load().specs().secrets()).hasSize(3);
  }
}
