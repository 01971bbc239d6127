package dev.waggle.it.golden;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WalkTest {
  @Test
  void every_recorded_call_is_played_once_and_in_its_order() throws IOException {
    assertThat(played("00-19")).hasSize(661).isEqualTo(Calls.names());
  }

  @Test
  void a_section_alone_gets_a_swarm_without_the_earlier_calls() throws IOException {
    assertThat(played("09")).isNotEmpty().allMatch(name -> name.startsWith("09"));
    assertThat(Walk.through(Walk.sections("09")))
        .anyMatch(step -> step.text().contains("swarm init"));
  }

  private static List<String> played(String sections) throws IOException {
    return Walk.through(Walk.sections(sections)).stream()
        .filter(
            step -> Set.of(Walk.Verb.PLAY, Walk.Verb.REPEAT, Walk.Verb.START).contains(step.verb()))
        .flatMap(step -> step.calls().stream())
        .toList();
  }
}
