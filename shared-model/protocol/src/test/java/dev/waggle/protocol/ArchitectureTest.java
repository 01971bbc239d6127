package dev.waggle.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.waggle.arch.Layering;
import dev.waggle.arch.Verdict;
import org.junit.jupiter.api.Test;

/** Checks the protocol module's layering rules. */
class ArchitectureTest {
  private static final JavaClasses PROTOCOL = Verdict.production("dev.waggle.protocol");

  @Test
  void the_packages_that_the_rules_speak_of_exist() {
    assertThat(PROTOCOL).extracting("packageName").contains("dev.waggle.protocol");
  }

  @Test
  void the_protocol_uses_the_model_and_the_jdk_only() {
    Layering.modelUsesTheJdkOnly().check(PROTOCOL);
  }

  @Test
  void jackson_is_in_the_codec_only() {
    Layering.jacksonIsInTheCodecOnly().check(PROTOCOL);
  }

  @Test
  void no_static_field_changes() {
    Layering.noStaticFieldChanges().check(PROTOCOL);
  }
}
