package dev.waggle.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Variables and env files. The values are those of Compose 5.5 and Docker 29. */
class VariablesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          $S ${S} $$S           | set set $S   | set set $S
          ${U-a}${E-b}${E:-c}   | ac           | ac
          ${U:-${V:-x}}         | x            | ${V:-x}
          ${S:?set-it}          | set          | it
          $S-x                  | set-x        | set
          ${S:+a}${E+b}${E:+c}  | ab           | ab
          $(date) $S            | $(date) set  | (date) set
          ${U:-{{.A}}}          | {{.A}}       | {{.A}}
          ${D:-none}            | set.env      | none
          """)
  void dialect_docker_warns_exactly_where_it_differs(
      String written, String compose, String docker) {
    Folder folder =
        Folder.web("command: ['" + written + "']")
            .set("S", "set")
            .set("E", "")
            .file(".env", "S=loses\nD=$S.env");
    assertThat(folder.at("web.command")).isEqualTo("[" + compose + "]");
    assertThat(folder.in(Dialect.DOCKER).at("web.command")).isEqualTo("[" + docker + "]");
    assertThat(folder.notes().contains("dialect compose")).isEqualTo(!compose.equals(docker));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          A=a#b          | a#b     | a#b
          A="x"          | x       | "x"
          A=v # c        | v       | v # c
          A=${B}$S       | bset    | ${B}$S
          A=$$S          | $S      | $$S
          A="\\$S\\0101" | $SA     | "\\$S\\0101"
          export A='$S'  | $S      | $S
          A : x          | x       | x
          A              | shell   | shell
          A=             | ''      | shell
          """)
  void an_env_file_is_read_by_dialect(String line, String compose, String docker) {
    Folder folder =
        Folder.web("env_file: e")
            .file("e", "# c\nB=b\n" + line + "\n")
            .set("S", "set")
            .set("A", "shell");
    assertThat(folder.at("web.environment.A")).isEqualTo(compose);
    assertThat(folder.in(Dialect.DOCKER).at("web.environment.A")).isEqualTo(docker);
    assertThat(folder.notes().startsWith("e:3: ")).isEqualTo(!compose.equals(docker));
  }

  @Test
  void own_values_win_over_files_and_later_files_over_earlier() {
    Folder folder =
        Folder.web(
                """
                env_file: [a, {path: b, format: raw}, {path: c, required: false}]
                environment: [C=own, S]
                label_file: a
                labels: [C=own]
                """)
            .file("a", "A='1\n2'\nB=a\nC=a")
            .file("b", "B='b'")
            .set("S", "set");
    assertThat(folder.at("web.environment")).isEqualTo("{A: 1\n2, B: 'b', C: own, S: set}");
    assertThat(folder.at("web.labels")).isEqualTo("{A: 1\n2, B: a, C: own}");
  }

  @Test
  void all_that_is_missing_is_listed_at_once() {
    Folder folder =
        Folder.of(
            Folder.WEB
                + """
                    user: ${A:?ask Ann}${OPTIONAL}
                    env_file: e
                secrets: {s: {file: ./s}, t: {environment: T}}
                """);
    assertThat(folder.load().missing()).extracting(Input::name).containsExactly("A", "e", "s", "T");
    assertThat(folder.notes()).contains("A needs a value: ask Ann", "OPTIONAL is not set");
  }

  @Test
  void a_password_in_place_of_its_variables_name_is_not_shown() {
    LoadedStack loaded =
        Folder.of(Folder.WEB + "secrets: {s: {environment: $P}}").set("P", "hunter2").load();
    assertThat(loaded.notes() + " " + loaded.missing())
        .contains("without $")
        .doesNotContain("hunter2");
  }

  @Test
  void the_name_comes_from_the_variable_then_the_file_then_the_directory() {
    Folder folder = Folder.web("user: $COMPOSE_PROJECT_NAME");
    assertThat(folder.at("web.user")).isEqualTo("myshop");
    assertThat(folder.file("compose.override.yml", "name: ${U:-file}").at("web.user"))
        .isEqualTo("file");
    assertThat(folder.file(".env", "COMPOSE_PROJECT_NAME=env").load().name()).isEqualTo("env");
  }

  @Test
  void the_env_file_chooses_files_and_profiles_unless_the_request_does() {
    Folder folder =
        new Folder()
            .file(".env", "COMPOSE_FILE=a.yml:b.yml\nCOMPOSE_PROFILES=x, y")
            .file("a.yml", Folder.WEB)
            .file("b.yml", "services: {db: {image: db, profiles: [y]}}");
    assertThat(folder.at("db")).isEqualTo("{image: db}");
    folder.request = folder.request.withProfiles(List.of("x"));
    assertThat(folder.at("db")).isEqualTo("absent");
    assertThat(folder.notes()).contains("b.yml:1: services.db: is left out");
    folder.request = folder.request.withEnvFiles(List.of("other"));
    assertThat(folder.load().missing())
        .extracting(Input::name)
        .containsExactly("other", "compose.yaml");
  }

  @Test
  void a_directory_named_like_the_env_file_is_passed_over() {
    assertThat(Folder.web("").file(".env/bin/python", "").notes()).isEmpty();
  }

  @Test
  void a_missing_file_is_noted_as_written_and_asked_for_by_its_path() {
    for (String keys :
        List.of(
            "secrets: {s: {file: $P}}",
            "configs: {c: {file: $P}}",
            "include: [$P]",
            "    env_file: [{path: $P}]",
            "    label_file: $P\n  copy: {extends: web}",
            "    extends: {file: $P, service: a}",
            "    volumes: [./$P:/a]")) {
      Folder folder = Folder.of(Folder.WEB + keys).set("P", "hunter.2");
      folder.request = folder.request.withDirectory(Optional.empty());
      folder.set("COMPOSE_PROJECT_NAME", "shop");
      assertThat(folder.notes()).as(keys).contains("$P").doesNotContain("hunter");
      assertThat(folder.load().missing()).containsExactly(new Input(Input.Kind.FILE, "hunter.2"));
    }
  }
}
