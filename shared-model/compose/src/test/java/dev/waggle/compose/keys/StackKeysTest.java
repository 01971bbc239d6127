package dev.waggle.compose.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.StackKeys;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The label for options of {@code docker run} is parsed in the module {@code model}, which cannot
 * see the table. It takes some options, and for others {@link StackKeys} names the key to use.
 */
class StackKeysTest {
  /** The keys of a service that are read, but that the label's errors do not name. */
  private static final List<String> NOT_NAMED =
      List.of(
          """
          build command configs container_name cpus credential_spec depends_on dns_opt expose
          extends gpus group_add image isolation label_file links mem_limit mem_reservation
          network_mode pids_limit platform profiles pull_policy restart scale secrets tmpfs
          x-waggle-site
          """
              .split("\\s+"));

  @Test
  void each_key_that_an_error_names_has_an_effect_without_the_label() {
    Map<String, Key> table = AllKeys.byPath();

    assertThat(StackKeys.byOption().values())
        .isNotEmpty()
        .filteredOn(path ->
            !table.containsKey("services." + path)
                || !worksWithoutLabel(table.get("services." + path)))
        .as("in StackKeys, but not so in Section")
        .isEmpty();
  }

  @Test
  void each_key_of_a_service_is_named_or_is_a_known_exception() {
    Set<String> unnamed = new TreeSet<>(Section.SERVICE.byName.keySet());
    unnamed.removeIf(name -> !worksWithoutLabel(Section.SERVICE.byName.get(name)));
    StackKeys.byOption().values().forEach(path -> unnamed.remove(path.split("\\.")[0]));

    assertThat(unnamed)
        .as("add a new key to StackKeys, or to NOT_NAMED if docker run has no option for it")
        .containsExactlyInAnyOrderElementsOf(NOT_NAMED);
  }

  @Test
  void the_label_takes_exactly_the_options_that_keys_become() {
    // RunLabel has its own code for GPUs.
    Set<String> inTable = new TreeSet<>(Set.of("--gpus"));
    Section.SERVICE.rows.forEach(row -> inTable.add(row.runOption()));
    inTable.remove("");
    String taken = errorOf("--unknown").split("It takes ")[1];

    assertThat(Pattern.compile("--[a-z-]+").matcher(taken).results().map(MatchResult::group))
        .containsExactlyInAnyOrderElementsOf(inTable);
    assertThat(inTable)
        .doesNotContainAnyElementsOf(StackKeys.byOption().keySet())
        .noneMatch(option -> errorOf(option).contains("is not supported"));
  }

  private static boolean worksWithoutLabel(Key key) {
    return key.runOption().isEmpty()
        && key.effect() != Key.Effect.NONE
        && key.effect() != Key.Effect.REFUSED;
  }

  private static String errorOf(String option) {
    String json = "{\"Labels\":{\"%s\":\"%s\"}}".formatted(Label.RUN.key(), option);
    ServiceSpec spec = EngineJson.api().fromJson(json.getBytes(UTF_8), ServiceSpec.class);
    return Labels.faults(spec).stream().map(fault -> fault.reason()).findFirst().orElse("");
  }
}
