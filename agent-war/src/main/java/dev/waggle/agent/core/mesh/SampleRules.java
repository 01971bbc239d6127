package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Site;
import dev.waggle.dispatch.network.NetworkRow;
import dev.waggle.dispatch.network.NetworkRowBuilder;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.dispatch.network.NodeRow;
import dev.waggle.dispatch.network.NodeRowBuilder;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.PortProtocol;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The rules of a small swarm, by which a host is tried before it is given a task. */
public final class SampleRules {
  private SampleRules() {}

  /** For {@code nft -f}: the one thing that the rules can do without. */
  public static String timeout() {
    return "table ip " + RuleTable.NAME + "-trial {\n" + MeshRules.TIMEOUT + "\n}\n";
  }

  /** For {@code nft -f}: all that they need. */
  public static String script() {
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
    Site site = new Site(new ClusterId(id), self, NetworkTable.EMPTY.withNodes(List.of(node)));
    MeshPlan plan =
        new MeshPlan(
            new Machines(site),
            List.of(ingress),
            List.of(),
            Endpoints.of(site),
            List.of(),
            List.of(
                new MeshPlan.Published(
                    new MeshPlan.HostPort(PortProtocol.TCP, 80), true, List.of(task, task))),
            List.of());
    return MeshRules.of(plan, NameRules.NONE, new MeshRules.Host(true, false, Audit.CLEAN)).stream()
        .map(table -> table.over(RuleTable.Found.NOTHING))
        .collect(Collectors.joining());
  }
}
