package dev.waggle.it.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.container.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Replays sections of the recorded Docker calls on Waggle and compares the results. */
final class Golden {
  private final Transcript transcript;
  private final Map<String, Judge.Verdict> verdicts = new LinkedHashMap<>();

  /** Judges what is in the transcript, and writes all differences into its file {@code report}. */
  Golden(Transcript transcript, SortedSet<String> sections) throws IOException {
    this.transcript = transcript;
    Judge judge = new Judge();
    List<String> report = new ArrayList<>();
    for (String name : Calls.names()) {
      if (sections.contains(name.substring(0, 2))) {
        Judge.Verdict verdict =
            transcript.call(name).map(judge::on).orElse(Judge.Verdict.NOT_PLAYED);
        verdicts.put(name, verdict);
        for (String line : verdict.differences()) {
          report.add(
              Calls.number(name)
                  + (verdict.unlisted().contains(line) ? " UNLISTED " : " listed ")
                  + line);
        }
      }
    }
    report.add(holding() + " of " + verdicts.size() + " calls hold");
    Files.write(transcript.directory().resolve("report"), report);
  }

  /**
   * Plays on five machines into an emptied directory, or skips the test and says what is missing.
   */
  static void play(Transcript transcript, SortedSet<String> sections) throws Exception {
    Hosts.assumePossible();
    Hosts.assumeInstalled("python3");
    Clients clients = new Clients();
    if (sections.contains("15")) {
      clients.assumeDockerPy();
    }
    // Many recorded answers are the engine's own.
    Path dockerd = Clients.find("dockerd", "version 20.10.");
    long seed = Long.getLong("waggle.golden.seed", seedOfCommit());
    Trees.delete(transcript.directory());
    Judge judge = new Judge();
    new Replay(
            Swarms.OF_RECORDINGS.ofWaggle(dockerd),
            clients,
            seed,
            transcript,
            pair -> judge.on(pair).unlisted().isEmpty())
        .play(Walk.through(sections));
  }

  /** Derives a seed from the git commit, or returns a constant if there is none. */
  private static long seedOfCommit() {
    String commit = Command.of("sh", "-c", "git rev-parse HEAD").run().output();
    return Math.floorMod(commit.hashCode(), 1_000_000);
  }

  long holding() {
    return verdicts.values().stream().filter(Judge.Verdict::holds).count();
  }

  /** One test for the steps between the calls, and one for each call. */
  Stream<DynamicTest> tests() {
    return Stream.concat(
        Stream.of(
            dynamicTest(
                "every step of the walk works", () -> assertThat(transcript.failures()).isEmpty())),
        verdicts.keySet().stream()
            .map(name ->
                dynamicTest(
                    name,
                    () ->
                        assertThat(verdicts.get(name).unlisted())
                            .as(() ->
                                name
                                    + " in "
                                    + transcript.directory()
                                    + transcript
                                        .call(name)
                                        .map(pair -> ", SEED=" + pair.seed())
                                        .orElse(""))
                            .isEmpty())));
  }
}
