package dev.waggle.it.golden;

import java.nio.file.Path;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Replays the first sections of the recorded calls, through service errors, in every build. */
class GoldenStartIT {
  @TestFactory
  Stream<DynamicTest> waggle_answers_as_recorded() throws Exception {
    Transcript transcript = new Transcript(Path.of("target/golden-start"));
    SortedSet<String> sections = Walk.sections("00-04");
    Golden.play(transcript, sections);
    return new Golden(transcript, sections).tests();
  }
}
