package dev.waggle.manager.adapter.gate;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static dev.waggle.arch.Verdict.assertFinds;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import dev.waggle.arch.Verdict;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The packages of the gate import only downwards. */
class GateArchitectureTest {
  private static final String GATE = "dev.waggle..adapter.gate";
  private static final String[] HANDLERS =
      packages("agents", "engine", "events", "images", "network");
  private static final String[] TRANSPORT = packages("listener", "proxy");
  private static final JavaClasses CLASSES = Verdict.production("dev.waggle.manager.adapter.gate");

  private static final ArchRule NO_CYCLES =
      slices().matching(GATE + ".(*)..").should().beFreeOfCycles();
  private static final ArchRule NOBODY_IMPORTS_THE_TOP = noImports(packages("*"), GATE);
  private static final ArchRule TRANSPORT_KNOWS_NO_HANDLER = noImports(TRANSPORT, HANDLERS);
  private static final ArchRule HANDLERS_KNOW_NO_TRANSPORT = noImports(HANDLERS, TRANSPORT);
  private static final ArchRule TRANSPORT_READS_NO_PATH =
      noClasses()
          .that()
          .resideInAnyPackage(TRANSPORT)
          .should()
          .dependOnClassesThat()
          .haveNameMatching(".*\\.(RequestPath|PathPattern|QueryStringDecoder)");

  private static String[] packages(String... names) {
    return Stream.of(names).map(name -> GATE + "." + name + "..").toArray(String[]::new);
  }

  private static ArchRule noImports(String[] from, String... to) {
    return noClasses()
        .that()
        .resideInAnyPackage(from)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(to);
  }

  @Test
  void the_packages_that_the_rules_name_exist() {
    assertThat(CLASSES)
        .extracting(type -> type.getPackageName().replaceFirst(".*\\.", ""))
        .contains("agents", "engine", "events", "images", "network", "listener", "proxy");
  }

  @Test
  void the_packages_form_no_cycle() {
    NO_CYCLES.check(CLASSES);
    assertFinds(NO_CYCLES, "gate", "KnowsAHandler", "KnowsTheProxy");
  }

  @Test
  void no_package_imports_the_one_that_joins_them() {
    NOBODY_IMPORTS_THE_TOP.check(CLASSES);
    assertFinds(NOBODY_IMPORTS_THE_TOP, "gate", "KnowsTheTop");
  }

  @Test
  void the_proxy_and_the_handlers_do_not_know_each_other() {
    TRANSPORT_KNOWS_NO_HANDLER.check(CLASSES);
    HANDLERS_KNOW_NO_TRANSPORT.check(CLASSES);
    assertFinds(TRANSPORT_KNOWS_NO_HANDLER, "gate", "KnowsAHandler");
    assertFinds(HANDLERS_KNOW_NO_TRANSPORT, "gate", "KnowsTheProxy");
  }

  @Test
  void the_proxy_reads_no_path() {
    TRANSPORT_READS_NO_PATH.check(CLASSES);
    assertFinds(TRANSPORT_READS_NO_PATH, "gate", "ReadsAPath");
  }
}
