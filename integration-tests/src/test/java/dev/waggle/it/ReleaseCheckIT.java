package dev.waggle.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.it.compat.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code .ci/release-check} in a repository whose parts only note what they see. */
class ReleaseCheckIT {
  /** The first two wait for each other, so they end only if they run at once. */
  private static final String SUITES =
      """
      first  | release | 1  | | note first; until grep -q second $NOTES; do sleep 0.1; done
      second | beside  | ~2 | | until grep -q first $NOTES; do sleep 0.1; done; note second
      third  | alone   | 3  | | note third; test ! -e $NOTES.broken
      fourth | idle    | 4  | | test "$(nice)" = 19; note fourth
      never  | manual  |    | | note never
      """;

  /** Notes the part's name, the source, and whether a part before it has built in this clone. */
  private static final String NOTE =
      """
      #!/bin/sh
      echo "$1" "$(cat source)" $(ls target) >>"$NOTES"
      mkdir -p target/built
      """;

  @TempDir private Path home;

  @BeforeEach
  void makeRepository() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    Files.writeString(Files.createDirectories(home.resolve("repo/.ci")).resolve("suites"), SUITES);
    Files.writeString(home.resolve("note"), NOTE);
    shell(
        """
        cp '%s'/.ci/{release-check,suite,suite_table.py,idle} .ci
        printf '#!/bin/sh\\nmkdir -p "$1"\\n' >.ci/install; chmod +x .ci/install ../note
        printf '%%s\\n' target __pycache__ >.gitignore
        touch .ci/release-results $NOTES; echo 1 >source
        git init -q; git add .; git commit -qm start
        """
            .formatted(SuiteRow.ROOT));
  }

  @Test
  void a_second_run_goes_on_with_the_parts_that_have_not_passed() throws IOException {
    assertThat(shell("touch $NOTES.broken; .ci/release-check || echo exit $?"))
        .containsPattern("second +\\| passed .* ~2 ")
        .containsPattern("third +\\| FAILED ")
        .contains("exit 1");
    assertThat(notes())
        .startsWith("first 1", "second 1")
        .contains("third 1 built", "fourth 1 built")
        .hasSize(4);

    shell("rm $NOTES.broken; : >$NOTES; git commit -qam results; .ci/release-check");

    assertThat(notes()).containsExactly("third 1 built");
    assertThat(shell(".ci/release-check --table")).doesNotContain("FAILED", "not run", "never");
  }

  @Test
  void any_other_commit_voids_the_results_and_the_build() throws IOException {
    shell(".ci/release-check third; .ci/release-check third");
    assertThat(notes()).containsExactly("third 1", "third 1 built");

    assertThat(shell("echo 2 >source; git commit -qam mend; .ci/release-check --table"))
        .containsPattern("third +\\| not run ");

    shell(": >$NOTES; .ci/release-check third");
    assertThat(notes()).containsExactly("third 2");
  }

  @Test
  void a_commit_during_the_run_does_not_reach_the_later_parts() throws IOException {
    shell(
        """
        echo "mend | release | 1 | | note mend; cd $PWD; echo 2 >source; git commit -qam mend" >>.ci/suites
        git commit -qam part; .ci/release-check mend third
        """);

    assertThat(notes()).containsExactly("mend 1", "third 1 built");
    assertThat(shell(".ci/release-check --table")).containsPattern("third +\\| not run ");
  }

  private List<String> notes() throws IOException {
    return Files.readAllLines(home.resolve("notes"));
  }

  /** Runs a script in the repository. */
  private String shell(String script) {
    String prelude =
        """
        export HOME=$TMPDIR NOTES=$TMPDIR/notes PATH=$TMPDIR:$PATH GIT_{AUTHOR,COMMITTER}_{NAME,EMAIL}=test
        cd "$TMPDIR/repo"
        """;
    return new Command(List.of("bash", "-ec", prelude + script), Map.of("TMPDIR", home.toString()))
        .run()
        .required();
  }
}
