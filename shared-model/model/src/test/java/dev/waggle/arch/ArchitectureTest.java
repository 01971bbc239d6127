package dev.waggle.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Test;

/** Checks the model module's layering rules. */
class ArchitectureTest {
  private static final JavaClasses MODEL = Verdict.production("dev.waggle");

  @Test
  void the_packages_that_the_rules_speak_of_exist() {
    assertThat(MODEL)
        .extracting("packageName")
        .contains("dev.waggle.model.spec", "dev.waggle.model.object", "dev.waggle.json");
  }

  @Test
  void the_model_uses_the_jdk_only() {
    Layering.modelUsesTheJdkOnly().check(MODEL);
  }

  @Test
  void jackson_is_in_the_codec_only() {
    Layering.jacksonIsInTheCodecOnly().check(MODEL);
  }

  @Test
  void no_static_field_changes() {
    Layering.noStaticFieldChanges().check(MODEL);
  }
}
