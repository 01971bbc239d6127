package dev.waggle.it.compat;

import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks that the commands of {@link SeedArticle} give the same output on Waggle as on Docker.
 * Transcripts and node logs are in {@code target/compat}.
 */
class ArticleCompatIT {
  private static final Path RECORDING =
      Path.of("src/test/resources/dev/waggle/it/compat/article.txt");
  private static final SideBySide ARTICLE =
      new SideBySide(
          3,
          Path.of("target", "compat"),
          AllowedDifferences.read(
              Objects.requireNonNull(
                  ArticleCompatIT.class.getResourceAsStream("allowed-differences"))),
          (swarm, transcript) -> new SeedArticle(swarm, transcript).play());

  @BeforeAll
  static void play() throws Exception {
    Hosts.assumePossible();
    if (Boolean.getBoolean("waggle.compat.record")) {
      ARTICLE.record(RECORDING);
      abort("Docker's answers were recorded, Waggle was not asked");
    } else if (Boolean.getBoolean("waggle.compat.live")) {
      ARTICLE.playBesideDocker();
    } else {
      ARTICLE.playBeside(RECORDING);
    }
  }

  @Test
  void both_have_played_the_same_steps() {
    ARTICLE.requireSameSteps();
  }

  @Test
  void waggle_plays_the_article_to_its_end() {
    ARTICLE.requireEnd();
  }

  @TestFactory
  Stream<DynamicTest> each_command_answers_as_docker_does() {
    return ARTICLE.eachCommand();
  }

  @Test
  void no_difference_is_allowed_that_is_not_there() {
    ARTICLE.requireEachAllowanceUsed();
  }
}
