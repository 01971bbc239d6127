package dev.waggle.fleet;

import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.PeerRule;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Release;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.Resources;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkReport;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import javax.net.ssl.SSLContext;

/**
 * The identity and description of a fake node.
 *
 * @param address the source address of its connections, where the kernel also answers probes
 */
record PlayedNode(String address, JoinGrant grant, SSLContext tls, Hello hello) {
  private static final int ATTEMPTS = 10;

  /** Joins as a worker, with the client that a real node uses. Blocks. */
  static PlayedNode join(String manager, String token, String address) throws InterruptedException {
    NodeKey key = NodeKey.generate();
    JoinRequest request =
        new JoinRequest(
            token,
            key.request(),
            Optional.empty(),
            Optional.of(address + ":2377"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            OptionalLong.of(Cluster.FORMAT),
            OptionalLong.empty(),
            Optional.of(Release.CURRENT));
    JoinClient client = new JoinClient(InstantSource.system(), Duration.ofSeconds(20));
    for (int attempt = 1; ; attempt++) {
      JoinOutcome<JoinGrant> outcome = client.join(manager, request, key);
      if (outcome instanceof JoinOutcome.Granted<JoinGrant> granted) {
        return of(address, granted.grant(), granted.certificate());
      }
      if (outcome instanceof JoinOutcome.Refused || attempt == ATTEMPTS) {
        throw new IllegalStateException(address + " cannot join: " + outcome);
      }
      Thread.sleep(500);
    }
  }

  private static PlayedNode of(String address, JoinGrant grant, NodeCertificate certificate) {
    NodeDescription description =
        NodeDescription.EMPTY
            .withHostname(Optional.of("played-" + address.replace('.', '-')))
            .withPlatform(new Platform(Optional.of("x86_64"), Optional.of("linux"), Extra.NONE))
            .withResources(
                new Resources(
                    Optional.of(16_000_000_000L),
                    Optional.of(64L << 30),
                    Optional.empty(),
                    Extra.NONE))
            .withTlsInfo(certificate.root().tlsInfo());
    return new PlayedNode(
        address,
        grant,
        new ReloadableTls(certificate, InstantSource.system()).context(PeerRule.MANAGER),
        new Hello(
            AgentMessage.FORMAT,
            grant.nodeId(),
            UUID.randomUUID().toString(),
            Optional.of(UUID.randomUUID().toString()),
            Optional.of(address + ":2377"),
            description));
  }

  /** Builds a heartbeat with the last assignments' sequence and the last table's index. */
  Heartbeat heartbeat(long sequence, long applied) {
    NetworkReport report =
        new NetworkReport(
            Optional.of(NetworkMode.MESH),
            Optional.empty(),
            address,
            1_500,
            List.of("172.17.0.0/16"),
            Optional.empty(),
            List.of(),
            List.of(),
            applied,
            List.of(),
            List.of(),
            Optional.of(LeaseClaims.NONE),
            List.of());
    return new Heartbeat(
        sequence,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.of(report));
  }
}
