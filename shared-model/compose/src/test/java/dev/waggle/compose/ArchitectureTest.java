package dev.waggle.compose;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.waggle.arch.Layering;
import dev.waggle.arch.Verdict;
import org.junit.jupiter.api.Test;

/** Checks the compose module's layering rules. */
class ArchitectureTest {
  private static final JavaClasses COMPOSE = Verdict.production("dev.waggle.compose");

  @Test
  void the_packages_that_the_rules_speak_of_exist() {
    assertThat(COMPOSE).extracting("packageName").contains("dev.waggle.compose");
  }

  @Test
  void the_compose_loader_reads_only_its_sources() {
    Layering.composeReadsOnlyItsSources().check(COMPOSE);
  }

  @Test
  void jackson_is_in_the_codec_only() {
    Layering.jacksonIsInTheCodecOnly().check(COMPOSE);
  }

  @Test
  void no_static_field_changes() {
    Layering.noStaticFieldChanges().check(COMPOSE);
  }
}
