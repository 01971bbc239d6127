package dev.waggle.up;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class DeploymentsTest {
  private static final List<String> WARS = List.of("agent", "manager");

  @Test
  void a_node_does_not_go_on_without_its_agent() {
    assertThatThrownBy(() -> Deployments.require(WARS, List.of("manager")))
        .isInstanceOf(CannotStart.class)
        .hasMessageContaining("has not deployed the agent: start the node again");
    assertThatCode(() -> Deployments.require(WARS, List.of("manager", "agent")))
        .doesNotThrowAnyException();
  }
}
