package dev.waggle.manager.adapter.gate.network;

import static dev.waggle.manager.adapter.gate.network.FakeUpstreams.backingNetwork;
import static dev.waggle.manager.adapter.gate.network.FakeUpstreams.ofSwarm;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.TestHandlers;
import dev.waggle.model.net.OverlayLabels;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StandaloneContainersTest {
  private final FakeUpstreams node = new FakeUpstreams();

  @BeforeEach
  void networks() {
    node.inSwarm.add(ofSwarm("ov"));
  }

  private String create(String body) {
    return TestHandlers.route(node, "POST", "/containers/create", body);
  }

  private String run(String network) {
    return create("{'HostConfig':{'NetworkMode':'" + network + "'}}");
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, false"})
  void a_standalone_container_waits_for_the_backing_network_and_asks_its_gateway_for_names(
      boolean manager, boolean leader) {
    node.manager = manager;
    node.leaderAnswers = leader;
    node.meanwhile = () -> node.onEngine.add(backingNetwork("ov"));

    assertThat(
            create(
                "{'HostConfig':{'NetworkMode':'swov','Memory':9007199254740993},"
                    + "'NetworkingConfig':{'EndpointsConfig':{'swov':{'Aliases':['a']}}}}"))
        .contains(
            "'NetworkMode':'ov-x'",
            "'Dns':['10.0.4.1'",
            "9007199254740993",
            "{'ov-x':{'Aliases':['a']}}")
        .doesNotContain("swov");
  }

  @Test
  void the_users_name_servers_follow_the_gateway_and_local_mode_needs_none() {
    node.manager = false;
    node.onEngine.addAll(
        List.of(backingNetwork("ov"), backingNetwork("small", OverlayLabels.MODE, "local")));

    assertThat(create("{'HostConfig':{'NetworkMode':'ov','Dns':['192.0.2.1']}}"))
        .contains("'Dns':['10.0.4.1','192.0.2.1']");
    assertThat(run("small")).contains("small-x").doesNotContain("Dns");
  }

  @Test
  void other_containers_pass_unchanged_and_no_manager_is_asked() {
    node.onEngine.add(FakeUpstreams.own("mine", "abc1"));

    for (String mode : List.of("default", "host", "container:x", "mine")) {
      assertThat(run(mode))
          .isEqualTo("engine /containers/create {'HostConfig':{'NetworkMode':'" + mode + "'}}");
    }
    assertThat(node.asked).containsExactly("engine GET /networks");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_network_that_is_not_attachable_is_refused(boolean manager) {
    node.manager = manager;
    node.inSwarm.add(ofSwarm("shut").withAttachable(false));
    node.onEngine.add(backingNetwork("shut", OverlayLabels.ATTACHABLE, ""));

    assertThat(run("shut")).startsWith("403").contains("network shut not manually attachable");
    assertThat(run("db")).as("the beginning of the stand-in's id").contains("network db not found");
  }

  @Test
  void waiting_has_an_end_and_the_backing_network_of_a_removed_network_does_not_count() {
    node.onEngine.add(backingNetwork("ov", OverlayLabels.NETWORK, "before"));
    assertThat(run("ov")).startsWith("503").contains("has not set it up");

    node.manager = false;
    assertThat(run("typo")).startsWith("engine");
  }
}
