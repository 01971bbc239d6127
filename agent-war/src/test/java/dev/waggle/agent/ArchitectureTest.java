package dev.waggle.agent;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static dev.waggle.arch.Verdict.assertFinds;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import dev.waggle.arch.Layering;
import dev.waggle.arch.Verdict;
import org.junit.jupiter.api.Test;

/** Checks the agent's layering rules. */
class ArchitectureTest {
  private static final JavaClasses AGENT = Verdict.production("dev.waggle.agent");

  @Test
  void core_uses_only_its_own() {
    Layering.coreUsesOnlyItsOwn().check(AGENT);
  }

  @Test
  void core_has_no_clock_no_chance_no_thread() {
    Layering.coreHasNoClockNoChanceNoThread().check(AGENT);
  }

  @Test
  void core_has_no_cycles() {
    Layering.coreHasNoCycles().check(AGENT);
  }

  @Test
  void adapters_do_not_know_each_other() {
    Layering.adaptersDoNotKnowEachOther().check(AGENT);
  }

  @Test
  void nobody_imports_the_app() {
    Layering.nobodyImportsTheApp().check(AGENT);
  }

  @Test
  void packages_of_the_app_stay_apart() {
    Layering.packagesOfTheAppStayApart().check(AGENT);
  }

  @Test
  void only_the_app_names_implementations() {
    Layering.onlyTheAppNamesImplementations().check(AGENT);
  }

  @Test
  void frameworks_stay_at_the_edge() {
    Layering.frameworksStayAtTheEdge().check(AGENT);
  }

  @Test
  void no_field_is_injected() {
    Layering.noFieldIsInjected().check(AGENT);
  }

  @Test
  void no_static_field_changes() {
    Layering.noStaticFieldChanges().check(AGENT);
  }

  @Test
  void async_stages_name_their_executor() {
    Layering.asyncStagesNameTheirExecutor().check(AGENT);
  }

  @Test
  void packages_of_the_engine_import_only_downwards() {
    engineIsLayered().check(AGENT);
  }

  @Test
  void an_import_against_the_layers_of_the_engine_is_found() {
    assertFinds(
        engineIsLayered(), "runtimes", "PortKnowsDocker", "HostKnowsDocker", "ProcessKnowsDocker");
  }

  @Test
  void a_core_class_that_knows_the_engines_client_is_found() {
    assertFinds(Layering.frameworksStayAtTheEdge(), "engineclient", "KnowsDockerJava");
  }

  /** Runtimes depend on host, and host on the port. Runtimes do not depend on each other. */
  private static ArchRule engineIsLayered() {
    String engine = "dev.waggle..adapter.engine";
    return layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("port")
        .definedBy(engine)
        .layer("host")
        .definedBy(engine + ".host..")
        .layer("docker")
        .definedBy(engine + ".docker..")
        .layer("process")
        .definedBy(engine + ".process..")
        .whereLayer("host")
        .mayOnlyBeAccessedByLayers("docker", "process")
        .whereLayer("docker")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("process")
        .mayNotBeAccessedByAnyLayer();
  }
}
