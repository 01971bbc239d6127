package dev.waggle.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedShareTest {
  private static final Pattern SHARED =
      Pattern.compile("SeedShare\\.current\\(|Seeds\\.tryShare\\(");

  @ParameterizedTest
  @ValueSource(longs = {1, 8, 150})
  void the_few_and_the_rest_are_all_seeds_each_once(long count) {
    assertThat(SeedShare.FIRST.of(1, count)).containsExactly(1L);
    assertThat(SeedShare.FEW.of(1, count)).isNotEmpty();
    assertThat(LongStream.concat(SeedShare.FEW.of(1, count), SeedShare.REST.of(1, count)).toArray())
        .containsExactly(SeedShare.ALL.of(1, count).toArray())
        .containsExactly(LongStream.rangeClosed(1, count).toArray());
  }

  /** Without the tag, no CI suite would run a sharded test's remaining seeds. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "shared-model/model",
        "shared-model/protocol",
        "shared-model/compose",
        "shared-model/node",
        "manager-war",
        "agent-war",
        "integration-tests"
      })
  void a_test_that_plays_a_share_has_the_tag(String module) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("../..", module, "src/test/java"))) {
      assertThat(files.filter(file -> file.toString().endsWith("Test.java")))
          .filteredOn(file -> SHARED.matcher(contentOf(file.toFile(), UTF_8)).find())
          .filteredOn(file -> !contentOf(file.toFile(), UTF_8).contains("@Tag(SeedShare.TAG)"))
          .isEmpty();
    }
  }
}
