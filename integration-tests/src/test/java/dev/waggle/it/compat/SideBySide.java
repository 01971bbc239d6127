package dev.waggle.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.testing.Background;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Runs a scenario on Waggle and compares every answer with Docker's, either from a recording or
 * from a Docker swarm that runs at the same time. Skips the test if {@link Hosts} cannot run.
 */
final class SideBySide {
  private final int machines;
  private final Path kept;
  private final AllowedDifferences allowed;
  private final BiConsumer<Swarm, Transcript> story;
  private final Transcript waggle = new Transcript();
  private final CompletableFuture<Void> waggleEnds = new CompletableFuture<>();
  private Answers docker = new Answers(List.of(), false);

  /**
   * Prepares a scenario for this number of machines.
   *
   * @param kept the directory for both transcripts and the logs of all nodes
   */
  SideBySide(
      int machines, Path kept, AllowedDifferences allowed, BiConsumer<Swarm, Transcript> story) {
    this.machines = machines;
    this.kept = kept;
    this.allowed = allowed;
    this.story = story;
  }

  /** Runs the scenario on Docker only, and saves the answers. */
  void record(Path recording) throws Exception {
    new Recording(Recording.versions(), onDocker()).write(recording);
  }

  void playBeside(Path recording) throws Exception {
    docker = Recording.read(recording, Recording.versions());
    onWaggle();
  }

  void playBesideDocker() throws Exception {
    CompletableFuture<Answers> live = Background.supply(this::onDocker);
    onWaggle();
    docker = live.join();
  }

  private Answers onDocker() {
    Transcript transcript = new Transcript();
    play("docker", Swarms.OF_ARTICLE.ofDocker(), transcript);
    return new Answers(
        transcript.steps().stream()
            .map(step -> new Answers.Answer(step.title(), step.raw(), step.lines()))
            .toList(),
        true);
  }

  private void onWaggle() {
    try {
      play("waggle", Swarms.OF_ARTICLE.ofWaggle(), waggle);
      waggleEnds.complete(null);
    } catch (RuntimeException | AssertionError e) {
      waggleEnds.completeExceptionally(e);
    }
  }

  private void play(String side, Swarm swarm, Transcript transcript) {
    try {
      swarm.start(machines);
      story.accept(swarm, transcript);
    } finally {
      keepAndStop(side, swarm, transcript);
    }
  }

  private void keepAndStop(String side, Swarm swarm, Transcript transcript) {
    try {
      Files.createDirectories(kept);
      Files.writeString(kept.resolve(side + ".txt"), transcript.text());
      swarm.keepLogs(machines, kept.resolve(side));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      swarm.stop();
    }
  }

  /** Asserts that Waggle ran the scenario to its end. */
  void requireEnd() {
    assertThat(waggleEnds).succeedsWithin(Duration.ZERO);
  }

  void requireSameSteps() {
    assertThat(waggle.steps().stream().map(Transcript.Step::title))
        .as("if the story has changed: make compat-record")
        .containsExactlyElementsOf(docker.answers().stream().map(Answers.Answer::title).toList());
  }

  Stream<DynamicTest> eachCommand() {
    return docker.answers().stream()
        .map(step -> DynamicTest.dynamicTest(step.title(), () -> compare(step)));
  }

  void requireEachAllowanceUsed() {
    docker.answers().forEach(this::differences);
    assertThat(allowed.unused()).isEmpty();
  }

  private void compare(Answers.Answer step) {
    Transcript.Step answered = waggle.step(step.title());
    assertThat(differences(step))
        .as(
            "$ %s%nDocker:%n%s%nWaggle:%n%s",
            answered.command(), String.join("\n", step.lines()), answered.raw())
        .isEmpty();
  }

  private List<String> differences(Answers.Answer step) {
    return allowed.between(step.title(), step.lines(), waggle.step(step.title()).lines());
  }
}
