package dev.waggle.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PersonTest {
  @Test
  void a_person_is_the_login_or_who_called_sudo() {
    assertThat(Person.name(Map.of("SUDO_USER", ""), "anna")).isEqualTo("anna");
    assertThat(Person.name(Map.of("SUDO_USER", "anna"), "root")).isEqualTo("anna");
  }

  @Test
  void a_job_is_named_by_its_trigger_and_number() {
    assertThat(Person.name(Map.of("GITHUB_ACTOR", "bob", "GITHUB_RUN_ID", "7"), "runner"))
        .isEqualTo("bob/run-7");
    assertThat(Person.name(Map.of("GITLAB_USER_LOGIN", "bob", "CI_JOB_ID", "8"), "root"))
        .isEqualTo("bob/job-8");
    assertThat(Person.name(Map.of("CI_JOB_ID", "8"), "root")).isEqualTo("ci/job-8");
  }

  @Test
  void any_name_fits_a_header() {
    assertThat(Person.name(Map.of(), "jörg@corp\r\nA: b")).isEqualTo("j_rg_corp__A__b");
    assertThat(Person.name(Map.of(), "a".repeat(99))).hasSize(64);
    assertThat(Person.name(Map.of(), "?")).isEmpty();
  }
}
