package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.MANAGER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HostWatchTest {
  private final NodeHarness node = new NodeHarness(MANAGER);

  private List<String> warnings(boolean unlisted) {
    node.on(
        ReadAgentReport.class,
        _ ->
            new AgentReport(
                Optional.empty(), List.of(), Optional.empty(), List.of(), false, unlisted));
    node.pass(5);
    return node.info().warnings();
  }

  @Test
  void docker_info_says_what_to_do_while_the_key_is_refused() {
    assertThat(warnings(true)).singleElement().asString().contains("swarm leave --force");
    assertThat(warnings(false)).isEmpty();
  }
}
