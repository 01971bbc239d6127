package dev.waggle.agent.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.node.host.KernelTrial;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkRowBuilder;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.NodeRowBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Keeps trial.nft current. Doctor cannot run the agent's code, so both probe hosts with it. */
class SampleRulesTest {
  @Test
  void hosts_are_tried_with_the_rules_that_the_agent_writes() throws IOException {
    String script = script();
    Path fresh = Files.writeString(Path.of("target", "trial.nft"), script).toAbsolutePath();
    assertThat(KernelTrial.RULES.input())
        .withFailMessage(
            "The rules have changed: cp %s shared-model/node/src/main/resources/dev/waggle/node/host/",
            fresh)
        .isEqualTo(script);
  }

  /** The rules of a small swarm, for {@code nft -f}. */
  private static String script() {
    String id = "0".repeat(Ids.LENGTH);
    NodeId self = new NodeId(id);
    NodeRow node =
        NodeRowBuilder.builder()
            .id(self)
            .hostname("")
            .number(1)
            .address("192.0.2.1")
            .otherAddresses(List.of())
            .broken(List.of())
            .ingressAddress(Optional.of("10.0.0.2"))
            .build();
    NetworkRow ingress =
        NetworkRowBuilder.builder()
            .id(new NetworkId(id))
            .name("ingress")
            .port(4789)
            .subnet("10.0.0.0/24")
            .gateway("10.0.0.1")
            .mtu(1450)
            .ingress(true)
            .slices(Map.of())
            .build();
    MeshPlan.Backend task = new MeshPlan.Backend("10.0.0.3", 80, node.address(), List.of());
    DesiredNetworks desired =
        new DesiredNetworks(new ClusterId(id), self, NetworkTable.EMPTY.withNodes(List.of(node)));
    MeshPlan plan =
        new MeshPlan(
            new Machines(desired),
            List.of(ingress),
            List.of(),
            Endpoints.of(desired),
            List.of(),
            List.of(
                new MeshPlan.Published(
                    new MeshPlan.HostPort(PortProtocol.TCP, 80), true, List.of(task, task))),
            List.of());
    return PlainRules.of(plan, PlainRules.host(true, false, Audit.CLEAN)).stream()
        .map(table -> table.rewriteScript(RuleTable.KernelTable.NOTHING))
        .collect(Collectors.joining());
  }
}
