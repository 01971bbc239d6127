package dev.waggle.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.waggle.arch.Layering;
import dev.waggle.arch.Verdict;
import org.junit.jupiter.api.Test;

/** Checks the node module's layering rules. */
class ArchitectureTest {
  private static final JavaClasses NODE = Verdict.production("dev.waggle.node");

  @Test
  void the_packages_that_the_rules_speak_of_exist() {
    assertThat(NODE).extracting("packageName").contains("dev.waggle.node");
  }

  /** The HTTP client is packaged separately, as {@code http.jar}. */
  @Test
  void the_http_client_uses_the_jdk_only() {
    String client = "dev\\.waggle\\.node\\.(LocalHttp|HttpAnswer|http\\.Http).*";
    classes()
        .that()
        .haveNameMatching(client)
        .should()
        .onlyDependOnClassesThat()
        .haveNameMatching(client + "|java\\..*|\\[.*")
        .check(NODE);
  }

  @Test
  void jackson_is_in_the_codec_only() {
    Layering.jacksonIsInTheCodecOnly().check(NODE);
  }

  @Test
  void no_static_field_changes() {
    Layering.noStaticFieldChanges().check(NODE);
  }

  @Test
  void async_stages_name_their_executor() {
    Layering.asyncStagesNameTheirExecutor().check(NODE);
  }
}
