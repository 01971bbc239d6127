package dev.waggle.it.compat.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.AllowedDifferences;
import java.util.List;
import org.junit.jupiter.api.Test;

class DifferencesTest {
  private final Differences differences = new Differences(new AllowedDifferences(List.of()));

  private List<String> between(String docker, String waggle) {
    return differences.between("x 1", List.of(docker.split(",")), List.of(waggle.split(",")));
  }

  @Test
  void either_of_two_managers_may_lead_but_one_must() {
    assertThat(between("w1 Leader,w3 Reachable", "w1 Reachable,w3 Leader")).isEmpty();
    assertThat(between("w1 Leader,w3 Reachable", "w1 Reachable,w3 Reachable")).isNotEmpty();
    assertThat(between("w1 Leader,w3", "w1 Reachable,w3")).isNotEmpty();
  }
}
