package dev.waggle.model.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.Resources;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RunParserTest {
  private static final Resources GPU =
      new Resources(
          Optional.empty(),
          Optional.empty(),
          Optional.of(
              List.of(
                  new GenericResource.DiscreteResourceSpec(Optional.of("gpu"), Optional.of(1L)))),
          Extra.NONE);

  private static RunOptions parse(String text) {
    return RunParser.parse(text, GPU).orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--shm-size 1.5g --security-opt no-new-privileges",
        "--security-opt=no-new-privileges:true \\\n --shm-size='1536MB'",
        "\"--shm-size 1610612736 --privileged=false --security-opt no-new-privileges=true\""
      })
  void spellings_are_the_same_options(String text) {
    assertThat(parse(text))
        .isEqualTo(RunOptions.unprivileged(3L << 29, List.of("no-new-privileges")));
    assertThat(parse(text).needOptIn()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--privileged",
        "--device /dev/a",
        "--device a.test/gpu={gpu}",
        "--device {gpu}:/dev/a:r",
        "--device-cgroup-rule 'c 1:* r'",
        "--gpus all",
        "--runtime nvidia",
        "--pid host",
        "--ipc=host",
        "--userns host",
        "--cgroupns host",
        "--security-opt seccomp:unconfined",
        "--security-opt apparmor=no-new-privileges",
        "--security-opt label=disable"
      })
  void all_others_need_consent(String text) {
    assertThat(parse(text).needOptIn()).isTrue();
  }

  @Test
  void no_words_are_no_options() {
    assertThat(RunParser.parse("", GPU)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "--cap-add NET_ADMIN, use cap_add",
    "-ePW=hush, use environment",
    "--link=hush, --link is not supported",
    "--privileged hush, only options",
    "--privileged=hush, no value",
    "--device \"hush, quote is not closed",
    "--shm-size, 256m",
    "--shm-size 0, 256m",
    "--shm-size 99999999999t, 256m",
    "--device hush, /HOST/PATH",
    "--device /dev/a:/dev/b:x, /HOST/PATH",
    "--device /dev/{usb}, --generic-resource usb=1",
    "--device /dev/{gpu}{usb}, one {KIND}",
    "--device-cgroup-rule c 1:1 r, quoted rule",
    "--gpus 1, only all",
    "--runtime --privileged, name of a runtime",
    "--pid container:hush, only host",
    "--security-opt seccomp=/hush, seccomp=unconfined",
    "--security-opt no-new-privileges=false, seccomp=unconfined"
  })
  void a_refusal_says_what_to_write_and_quotes_no_value(String text, String advice) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(BadValue.class)
        .hasMessageContaining(advice)
        .hasMessageNotContaining("hush");
  }
}
