package dev.waggle.cli;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.waggle.arch.Layering;
import dev.waggle.arch.Verdict;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
  private static final JavaClasses CLI = Verdict.production("dev.waggle.cli");

  @Test
  void jackson_is_in_the_codec_only() {
    Layering.jacksonIsInTheCodecOnly().check(CLI);
  }

  @Test
  void no_static_field_changes() {
    Layering.noStaticFieldChanges().check(CLI);
  }

  @Test
  void async_stages_name_their_executor() {
    Layering.asyncStagesNameTheirExecutor().check(CLI);
  }
}
