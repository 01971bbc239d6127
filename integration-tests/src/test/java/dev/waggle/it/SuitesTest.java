package dev.waggle.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.UniqueId;

/** An IT that {@code .ci/suites} lacks would never run. */
class SuitesTest {
  private final List<SuiteRow> rows = SuiteRow.all();

  @Test
  void every_it_is_in_a_row() throws IOException {
    assertThat(its().stream().filter(it -> rows.stream().noneMatch(row -> row.has(it))))
        .as("add these to .ci/suites")
        .isEmpty();
  }

  @Test
  void every_row_says_when_it_runs_and_names_its_that_exist() throws IOException {
    List<String> its = its();
    assertThat(rows).map(SuiteRow::name).doesNotHaveDuplicates();
    assertThat(rows)
        .allMatch(row ->
            (row.when() + row.minutes())
                .matches("commit|(release|beside|alone|idle)~?\\d+|manual"));
    assertThat(rows)
        .flatMap(SuiteRow::patterns)
        .allMatch(pattern -> its.stream().anyMatch(pattern.asMatchPredicate()));
  }

  @Test
  void the_release_check_fits_ten_hours() {
    assertThat(minutes("release") + minutes("alone")).isLessThanOrEqualTo(600);
    assertThat(minutes("beside")).isLessThanOrEqualTo(minutes("release"));
    assertThat(minutes("idle")).isLessThanOrEqualTo(minutes("alone"));
  }

  /** It would find its hosts in use. */
  @Test
  void no_it_runs_beside_itself() throws IOException {
    assertThat(its()).noneMatch(it -> isIn("release", it) && isIn("beside", it));
  }

  private Stream<SuiteRow> rows(String when) {
    return rows.stream().filter(row -> row.when().equals(when));
  }

  private int minutes(String when) {
    return rows(when).mapToInt(row -> Integer.parseInt(row.minutes().replace("~", ""))).sum();
  }

  private boolean isIn(String when, String it) {
    return rows(when).anyMatch(row -> row.has(it));
  }

  @Test
  void the_choice_applies_only_to_lanes() {
    UniqueId alone = UniqueId.forEngine("any");
    UniqueId lane = alone.append("suite", HostsLane.class.getName());
    ChosenSuites commit = new ChosenSuites("commit");

    assertThat(commit.includes(lane.append("class", "a.StacksIT"))).isTrue();
    assertThat(commit.includes(lane.append("class", "a.SoakIT"))).isFalse();
    assertThat(commit.includes(alone.append("class", "a.SoakIT"))).isTrue();
    assertThat(new ChosenSuites("raft,soak").includes(lane.append("class", "a.SoakIT"))).isTrue();
  }

  private static List<String> its() throws IOException {
    List<String> names = new ArrayList<>();
    for (Path parent : List.of(SuiteRow.ROOT, SuiteRow.ROOT.resolve("ear"))) {
      try (DirectoryStream<Path> modules = Files.newDirectoryStream(parent)) {
        for (Path module : modules) {
          names.addAll(itsIn(module.resolve("src/test/java")));
        }
      }
    }
    return names;
  }

  private static List<String> itsIn(Path sources) throws IOException {
    if (!Files.isDirectory(sources)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(sources)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith("IT.java"))
          .map(name -> name.replace(".java", ""))
          .toList();
    }
  }
}
