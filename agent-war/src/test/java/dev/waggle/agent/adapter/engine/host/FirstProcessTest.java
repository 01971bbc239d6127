package dev.waggle.agent.adapter.engine.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstProcessTest {
  @ParameterizedTest
  @CsvSource({
    "812 1, 0000000000000000, 0000000000000000, true",
    "812 1, 0000000000000000, 0000000000010002, true", // a shell script
    "812 1, 0000000000000000, 0000000000004000, false", // handles SIGTERM
    "812 1, fffffffe7bfbfeff, 0000000000000000, false", // waits for SIGTERM, as tini does
    "812 7, 0000000000000000, 0000000000000000, false", // not PID 1 of its container
    "1, 0000000000000000, 0000000000000000, false", // the host's PID 1
  })
  void only_who_can_hear_the_stop_signal_is_worth_a_long_wait(
      String numbers, String blocked, String caught, boolean deaf) {
    String status =
        "Name:\tsh\nNSpid:\t%s\nSigBlk:\t%s\nSigIgn:\t0000000000004000\nSigCgt:\t%s\nCapInh:\t0\n"
            .formatted(numbers.replace(' ', '\t'), blocked, caught);
    assertThat(FirstProcess.ignoresSigterm(status)).isEqualTo(deaf);
  }
}
