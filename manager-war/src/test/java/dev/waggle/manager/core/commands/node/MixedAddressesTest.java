package dev.waggle.manager.core.commands.node;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeNetworkReportedBuilder;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MixedAddressesTest {
  private static Node member(String name, Role role, String advertised, String dataPath) {
    Node node = node(name).build();
    NodeNetwork.Reported said =
        NodeNetworkReportedBuilder.builder()
            .overlayReady(true)
            .address(dataPath)
            .used(List.of())
            .shared(List.of())
            .standaloneContainers(List.of())
            .otherAddresses(List.of())
            .stopping(List.of())
            .build();
    return node.withSpec(NodeSpec.of(role, Availability.ACTIVE))
        .withBookkeeping(
            node.bookkeeping()
                .withObservedRole(role)
                .withClusterAddr(Optional.of(HostAndPort.parseWithDefault(advertised).toString()))
                .withNetwork(Optional.of(new NodeNetwork(said, 1, Map.of()))));
  }

  private static ClusterState swarm(Node... nodes) {
    return clusterWith(() -> Stream.<StoredObject>of(nodes));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # the manager's address and data path; the node's role, source, address and data path
          fd00::1,  fd00::1,  MANAGER, fd00::2,  [fd00::2]:2377, ,
          10.0.0.1, 10.0.0.1, WORKER,  fd00::2,  10.0.0.2:2377,  ,
          10.0.0.1, 10.0.0.1, WORKER,  fd00::2,  [fd00::2]:2377, 10.0.0.2,
          10.0.0.1, fd00::1,  WORKER,  10.0.0.2, [fd00::2]:2377, ,
          10.0.0.1, 10.0.0.1, WORKER,  10.0.0.2, '',             ,
          10.0.0.1, 10.0.0.1, WORKER,  fd00::2,  [fd00::2]:2377, ,         IPv4 address as --advertise-addr
          fd00::1,  fd00::1,  MANAGER, fd00::2,  10.0.0.2:2377,  fd00::2,  IPv6 address as --advertise-addr
          fd00::1,  fd00::1,  WORKER,  fd00::2,  10.0.0.2:2377,  ,         IPv6 address as --data-path-addr
          fd00::1,  10.0.0.1, MANAGER, fd00::2,  [fd00::2]:2377, ,         IPv4 address as --data-path-addr
          """)
  void a_join_is_refused_only_if_the_mix_cannot_work(
      String manager,
      String managerPath,
      Role role,
      String source,
      String advertised,
      String path,
      String advice) {
    ClusterState state = swarm(member("m", Role.MANAGER, manager, managerPath));

    assertThat(
            MixedAddresses.joinRefusal(state, role, source, advertised, Optional.ofNullable(path))
                .map(why -> why.message().replaceFirst(".*: join with an ", "")))
        .isEqualTo(Optional.ofNullable(advice));
  }

  @Test
  void a_refusal_for_lack_of_ipv4_is_recognized() {
    ClusterState state = swarm(member("m", Role.MANAGER, "10.0.0.1", "10.0.0.1"));

    assertThat(
            MixedAddresses.joinRefusal(
                    state, Role.WORKER, "fd00::2", "[fd00::2]:2377", Optional.empty())
                .filter(MixedAddresses::asksForIpv4))
        .isPresent();
  }

  @Test
  void a_node_that_has_left_does_not_count() {
    Node left =
        member("w", Role.WORKER, "10.0.0.9", "10.0.0.9")
            .withStatus(node("w").down().message(FrozenText.NODE_LEFT.text()).build().status());
    ClusterState state = swarm(member("m", Role.MANAGER, "fd00::1", "fd00::1"), left);

    assertThat(
            MixedAddresses.joinRefusal(
                state, Role.WORKER, "fd00::2", "10.0.0.2:2377", Optional.empty()))
        .isPresent();
  }

  @Test
  void a_worker_of_the_other_family_stays_a_worker() {
    Node four = member("a", Role.WORKER, "10.0.0.2", "fd00::2");
    Node six = member("b", Role.WORKER, "fd00::3", "fd00::3");
    ClusterState state = swarm(member("m", Role.MANAGER, "fd00::1", "fd00::1"), four, six);

    assertThat(MixedAddresses.promotionRefusal(state, four, Role.MANAGER).orElseThrow().message())
        .contains("the managers advertise IPv6 addresses", "advertises 10.0.0.2:");
    assertThat(MixedAddresses.promotionRefusal(state, four, Role.WORKER)).isEmpty();
    assertThat(MixedAddresses.promotionRefusal(state, six, Role.MANAGER)).isEmpty();
  }
}
