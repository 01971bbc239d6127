package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.model.meta.Version;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PolicyAdmissionTest {

  /** Returns a service with unvalidated labels, as an older version may have stored it. */
  private static Clusters.Part stored(String... labels) {
    return () ->
        Stream.of(
            service("web")
                .build()
                .withSpec(spec(service("web"), labels))
                .withVersion(new Version(1)));
  }

  @Test
  void an_unknown_label_is_stored_with_a_warning() {
    PolicyWorld world = new PolicyWorld();
    world.deploy(spec(service("web"), "team=shop", "import.stopped=3"));
    assertThat(world.warnings())
        .containsExactly(
            "WARNING: Service web: the label dev.waggle.team has no effect in this version of Waggle");
  }

  @Test
  void a_stored_label_sleeps_until_a_write_after_the_upgrade() {
    PolicyWorld world = new PolicyWorld(stored("rebalance=auto"));
    world.upgrade();
    assertThat(world.stored("web").policies().isEmpty()).isTrue();
    assertThat(world.warnings()).singleElement().asString().contains("an older version has stored");

    world.scale("web", 3);
    assertThat(world.stored("web").policies().rebalance()).contains(true);
    assertThat(world.warnings()).isEmpty();
  }

  @Test
  void a_stored_fault_is_a_warning_and_a_new_one_is_refused() {
    PolicyWorld world = new PolicyWorld(stored("rebalance=yes"));
    world.scale("web", 2);
    assertThat(world.warnings()).singleElement().asString().contains("auto or never");
    assertThatThrownBy(() -> world.deploy(spec(service("web"), "rebalance=on")))
        .hasMessageContaining("auto or never");
    assertThatThrownBy(() -> world.deploy(spec(service("api"), "rebalance=yes")))
        .hasMessageContaining("auto or never");
    assertThatThrownBy(() -> world.label("n1", Map.of("dev.waggle.cleanup", "yes")))
        .hasMessageContaining("auto or never");
  }

  @Test
  void there_are_ten_warnings_at_most() {
    PolicyWorld world = new PolicyWorld();
    IntStream.range(0, 12).forEach(n -> world.deploy(spec(service("s" + n), "team=shop")));
    assertThat(world.warnings()).hasSize(10).last().asString().contains("3 more");
  }
}
