package dev.waggle.manager;

import static dev.waggle.arch.Verdict.assertFinds;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.waggle.arch.Layering;
import dev.waggle.arch.Verdict;
import org.junit.jupiter.api.Test;

/** Checks the manager's layering rules. */
class ArchitectureTest {
  private static final JavaClasses MANAGER = Verdict.production("dev.waggle.manager");

  @Test
  void the_packages_that_the_rules_speak_of_exist() {
    assertThat(MANAGER)
        .extracting("packageName")
        .contains(
            "dev.waggle.manager.core.state",
            "dev.waggle.manager.core.state.decision",
            "dev.waggle.manager.core.raft",
            "dev.waggle.manager.adapter.security");
  }

  @Test
  void core_uses_only_its_own() {
    Layering.coreUsesOnlyItsOwn().check(MANAGER);
  }

  @Test
  void core_has_no_clock_no_chance_no_thread() {
    Layering.coreHasNoClockNoChanceNoThread().check(MANAGER);
  }

  @Test
  void core_has_no_cycles() {
    Layering.coreHasNoCycles().check(MANAGER);
  }

  @Test
  void adapters_do_not_know_each_other() {
    Layering.adaptersDoNotKnowEachOther().check(MANAGER);
  }

  @Test
  void nobody_imports_the_app() {
    Layering.nobodyImportsTheApp().check(MANAGER);
  }

  @Test
  void packages_of_the_app_stay_apart() {
    Layering.packagesOfTheAppStayApart().check(MANAGER);
  }

  @Test
  void only_the_app_names_implementations() {
    Layering.onlyTheAppNamesImplementations().check(MANAGER);
  }

  @Test
  void frameworks_stay_at_the_edge() {
    Layering.frameworksStayAtTheEdge().check(MANAGER);
  }

  /** A shared server leaves these beans out, and WildFly has no MicroProfile Metrics at all. */
  @Test
  void the_node_runs_without_microprofile_health_and_metrics() {
    assertThat(MANAGER)
        .filteredOn(type ->
            type.getDirectDependenciesFromSelf().stream()
                .map(use -> use.getTargetClass().getName())
                .anyMatch(
                    name -> name.matches(".*(microprofile.(health|metrics).*|RegistryMirror)")))
        .extracting("simpleName")
        .containsExactlyInAnyOrder(
            "ManagerProbes", "ManagerLiveness", "ManagerGauges", "RegistryMirror");
  }

  @Test
  void no_field_is_injected() {
    Layering.noFieldIsInjected().check(MANAGER);
  }

  @Test
  void resources_keep_nothing() {
    Layering.resourcesKeepNothing().check(MANAGER);
  }

  @Test
  void no_static_field_changes() {
    Layering.noStaticFieldChanges().check(MANAGER);
  }

  @Test
  void async_stages_name_their_executor() {
    Layering.asyncStagesNameTheirExecutor().check(MANAGER);
  }

  @Test
  void a_core_class_that_knows_a_framework_is_found() {
    assertFinds(
        Layering.frameworksStayAtTheEdge(),
        "framework",
        "KnowsJGroups",
        "KnowsNetty",
        "KnowsJakarta");
  }

  @Test
  void consensus_that_knows_its_carrier_or_a_clock_is_found() {
    assertFinds(Layering.frameworksStayAtTheEdge(), "consensus", "KnowsItsCarrier");
    assertFinds(Layering.coreUsesOnlyItsOwn(), "consensus", "KnowsItsCarrier", "TimesItsElections");
    assertFinds(Layering.coreHasNoClockNoChanceNoThread(), "consensus", "TimesItsElections");
  }

  @Test
  void an_entity_outside_the_history_is_found() {
    assertFinds(Layering.frameworksStayAtTheEdge(), "entity", "ServiceEntity");
  }

  @Test
  void an_injected_field_is_found() {
    assertFinds(Layering.noFieldIsInjected(), "injection", "IsInjected");
  }

  @Test
  void a_resource_that_keeps_something_is_found() {
    assertFinds(Layering.resourcesKeepNothing(), "resource", "KeepsSomething");
  }
}
