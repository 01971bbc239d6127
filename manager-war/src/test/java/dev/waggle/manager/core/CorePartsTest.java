package dev.waggle.manager.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static dev.waggle.arch.Verdict.assertFinds;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import dev.waggle.arch.Verdict;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Decider;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Enforces the picture of the core's parts in {@code docs/design/overview.md}. */
class CorePartsTest {
  private static final JavaClasses CORE = Verdict.production("dev.waggle.manager.core");

  /** Each part, with the parts that it may use. */
  private static final Map<String, String> USES =
      Map.ofEntries(
          entry("raft", ""),
          entry("state", ""),
          entry("rules", "state deciders"),
          entry("deciders", "state rules"),
          entry("agents", "state rules deciders"),
          entry("membership", "raft state rules deciders agents"),
          entry("commands", "raft state rules deciders agents membership"),
          entry("reading", "raft state rules deciders agents membership"),
          entry("leader", "raft state rules deciders agents membership reading"));

  private static final ArchRule ALL_IS_IN_A_PART =
      classes().should().resideInAnyPackage(packages(USES.keySet().stream()));

  private static final ArchRule NO_STRAY_DECIDER =
      noClasses()
          .that()
          .resideInAnyPackage(packages(Stream.of("rules", "commands", "reading")))
          .should()
          .beAssignableTo(Decider.class);

  /** Forecasts and past states are built on drafts that are never committed. */
  private static final ArchRule READING_WRITES_NOTHING =
      noClasses()
          .that()
          .resideInAPackage("..core.reading..")
          .and()
          .resideOutsideOfPackages("..forecast", "..rewind")
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(Draft.class, Command.class);

  private static String[] packages(Stream<String> parts) {
    return parts.map(part -> "dev.waggle..core." + part + "..").toArray(String[]::new);
  }

  private static ArchRule keepsItsDirection(String part) {
    List<String> allowed = List.of((part + " " + USES.get(part)).split(" ", -1));
    return noClasses()
        .that()
        .resideInAnyPackage(packages(Stream.of(part)))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            packages(USES.keySet().stream().filter(other -> !allowed.contains(other))));
  }

  @Test
  void each_class_is_in_a_part() {
    ALL_IS_IN_A_PART.check(CORE);
    assertFinds(ALL_IS_IN_A_PART, "parts", "InNoPart");
  }

  @Test
  void a_part_uses_only_parts_below_it() {
    USES.keySet().forEach(part -> keepsItsDirection(part).check(CORE));
    assertFinds(keepsItsDirection("deciders"), "parts", "DecidesByAView");
    assertFinds(keepsItsDirection("commands"), "parts", "CommandsByAView");
  }

  @Test
  void rules_commands_and_reading_hold_no_decider() {
    NO_STRAY_DECIDER.check(CORE);
    assertFinds(NO_STRAY_DECIDER, "parts", "RunsUnasked");
  }

  @Test
  void each_package_below_deciders_holds_one() {
    assertThat(CORE.getPackage("dev.waggle.manager.core.deciders").getSubpackages())
        .allSatisfy(room ->
            assertThat(room.getClasses())
                .as(room.getName())
                .anyMatch(type -> type.isAssignableTo(Decider.class)));
  }

  @Test
  void reading_writes_nothing() {
    READING_WRITES_NOTHING.check(CORE);
    assertFinds(READING_WRITES_NOTHING, "parts", "ChangesTheDraft");
  }
}
