package dev.waggle.arch;

import static dev.waggle.arch.Verdict.assertFinds;

import org.junit.jupiter.api.Test;

/** Checks that each layering rule detects a deliberate violation. */
class LayeringTest {
  @Test
  void a_loader_that_reads_files_variables_or_the_network_is_found() {
    assertFinds(
        Layering.composeReadsOnlyItsSources(),
        "outside",
        "ReadsAFile",
        "ReadsAVariable",
        "ResolvesAHost");
  }

  @Test
  void a_model_type_that_knows_its_codec_is_found() {
    assertFinds(Layering.modelUsesTheJdkOnly(), "model", "TalksJson");
    assertFinds(Layering.jacksonIsInTheCodecOnly(), "model", "TalksJson");
  }

  @Test
  void a_core_class_that_uses_more_than_its_own_is_found() {
    assertFinds(Layering.coreUsesOnlyItsOwn(), "library", "UsesALibrary");
  }

  @Test
  void a_core_class_that_reads_a_clock_is_found() {
    assertFinds(
        Layering.coreHasNoClockNoChanceNoThread(),
        "clock",
        "ReadsTheClock",
        "ReadsTheMonotonicClock");
  }

  @Test
  void a_core_class_that_leaves_something_to_chance_is_found() {
    assertFinds(Layering.coreHasNoClockNoChanceNoThread(), "chance", "RollsDice", "MakesIds");
  }

  @Test
  void a_core_class_that_expects_several_threads_is_found() {
    assertFinds(Layering.coreHasNoClockNoChanceNoThread(), "thread", "TakesALock");
  }

  @Test
  void a_cycle_between_features_is_found() {
    assertFinds(Layering.coreHasNoCycles(), "cycle", "KnowsTwo", "KnowsOne");
  }

  @Test
  void an_adapter_that_knows_another_is_found() {
    assertFinds(Layering.adaptersDoNotKnowEachOther(), "neighbour", "KnowsTheGate");
  }

  @Test
  void a_class_that_asks_the_composition_root_is_found() {
    assertFinds(Layering.nobodyImportsTheApp(), "wiring", "KnowsTheWiring");
  }

  @Test
  void packages_of_the_app_that_know_each_other_or_the_wiring_are_found() {
    assertFinds(
        Layering.packagesOfTheAppStayApart(), "rooms", "UsesTheSecondRoom", "UsesTheWiring");
  }

  @Test
  void a_class_that_names_an_implementation_is_found() {
    assertFinds(Layering.onlyTheAppNamesImplementations(), "implementation", "PicksItsLog");
  }

  @Test
  void a_static_field_that_changes_is_found() {
    assertFinds(Layering.noStaticFieldChanges(), "mutable", "CountsInAStatic");
  }

  @Test
  void work_without_an_executor_is_found() {
    assertFinds(Layering.asyncStagesNameTheirExecutor(), "pool", "UsesTheCommonPool");
  }
}
