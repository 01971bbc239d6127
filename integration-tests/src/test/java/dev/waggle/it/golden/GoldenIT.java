package dev.waggle.it.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** All recorded calls: {@code make golden}. */
class GoldenIT {
  private static final String ALL = "00-19";

  @TestFactory
  Stream<DynamicTest> waggle_answers_as_recorded() throws Exception {
    String chosen = System.getProperty("waggle.golden.sections", ALL);
    String earlier = System.getProperty("waggle.golden.transcript");
    Transcript transcript = new Transcript(Path.of(earlier == null ? "target/golden" : earlier));
    if (earlier == null) {
      Golden.play(transcript, Walk.sections(chosen));
    }
    Golden golden = new Golden(transcript, Walk.sections(chosen));
    DynamicTest share =
        dynamicTest(
            "89 % of the calls hold",
            () ->
                assertThat(golden.holding())
                    .isGreaterThanOrEqualTo((long) Math.ceil(0.89 * Calls.names().size())));
    return chosen.equals(ALL) ? Stream.concat(golden.tests(), Stream.of(share)) : golden.tests();
  }
}
