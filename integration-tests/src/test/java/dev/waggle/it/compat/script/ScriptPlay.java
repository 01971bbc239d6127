package dev.waggle.it.compat.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Answers;
import dev.waggle.it.compat.Recording;
import dev.waggle.it.compat.Swarm;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Runs all scripts on one swarm of Waggle. Docker's answers are recorded ones, or those of a real
 * swarm that plays one script ahead.
 */
final class ScriptPlay {
  private final Map<Script, CompletableFuture<Answers>> docker = new LinkedHashMap<>();
  private final Map<Script, CompletableFuture<Answers>> waggle = new LinkedHashMap<>();
  private final Path recordings;
  private final Path kept;
  private final Differences differences;
  private final String of;

  /**
   * @param recordings where Docker's answers are
   * @param kept a directory for both transcripts and the logs of all nodes
   */
  ScriptPlay(List<Script> scripts, long seed, Path recordings, Path kept, Differences differences) {
    this.recordings = recordings;
    this.kept = kept;
    this.differences = differences;
    this.of = "seed " + seed + ", " + Recording.versions();
    for (Script script : scripts) {
      docker.put(script, new CompletableFuture<>());
      waggle.put(script, new CompletableFuture<>());
    }
  }

  /** Runs all scripts on Docker and saves the answers. */
  void record() throws Exception {
    playOn("docker", Swarms.OF_SCRIPTS.ofDocker(), docker);
    docker.forEach(
        (script, answers) -> new Recording(of, whole(answers.join())).write(file(script)));
  }

  private static Answers whole(Answers answers) {
    if (!answers.complete()) {
      throw new AssertionError("not recorded, since something was awaited in vain");
    }
    return answers;
  }

  /** Runs all scripts on Waggle and, if {@code live}, on Docker too. */
  void play(boolean live) throws Exception {
    if (!live) {
      for (Map.Entry<Script, CompletableFuture<Answers>> play : docker.entrySet()) {
        play.getValue().complete(recorded(play.getKey()));
      }
    }
    ExecutorService both = Executors.newFixedThreadPool(2);
    if (live) {
      both.execute(() -> playOn("docker", Swarms.OF_SCRIPTS.ofDocker(), docker));
    }
    both.execute(() -> playOn("waggle", Swarms.OF_SCRIPTS.ofWaggle(), waggle));
    both.shutdown();
    if (!both.awaitTermination(60, TimeUnit.MINUTES)) {
      throw new AssertionError("did not end");
    }
  }

  /** Reads Docker's recorded answers. The script, seed and versions must match. */
  private Answers recorded(Script script) throws IOException {
    Answers answers = Recording.read(file(script), of);
    assertThat(answers.answers().stream().map(Answers.Answer::title))
        .as("the script %s has changed: make compat-record", script.name())
        .containsExactlyElementsOf(Player.titles(script));
    return answers;
  }

  private Path file(Script script) {
    return recordings.resolve(script.name() + ".txt");
  }

  private void playOn(String side, Swarm swarm, Map<Script, CompletableFuture<Answers>> plays) {
    try {
      Stage stage = new Stage(swarm);
      stage.start();
      Player player = new Player(side, stage, differences);
      for (Map.Entry<Script, CompletableFuture<Answers>> play : plays.entrySet()) {
        play.getValue().complete(play(side, player, play.getKey()));
      }
    } catch (RuntimeException | AssertionError | IOException e) {
      plays.values().forEach(answers -> answers.completeExceptionally(e));
    } finally {
      keepLogs(side, swarm);
      swarm.stop();
    }
  }

  private Answers play(String side, Player player, Script script) throws IOException {
    Optional<Answers> ahead =
        side.equals("docker") ? Optional.empty() : Optional.of(docker.get(script).join());
    long start = System.nanoTime();
    Answers answers = player.play(script, ahead);
    System.out.printf(
        "%s played %s: %d commands, %d ms%n",
        side, script.name(), answers.answers().size(), (System.nanoTime() - start) / 1_000_000);
    Files.createDirectories(kept);
    Files.writeString(kept.resolve(script.name() + "." + side + ".txt"), answers.text());
    return answers;
  }

  private void keepLogs(String side, Swarm swarm) {
    try {
      swarm.keepLogs(Stage.MACHINES, kept.resolve(side));
    } catch (IOException e) {
      System.err.println("no logs of " + side + ": " + e);
    }
  }

  Answers docker(Script script) {
    return docker.get(script).join();
  }

  Answers waggle(Script script) {
    return waggle.get(script).join();
  }
}
