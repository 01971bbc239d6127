package dev.waggle.manager.adapter.security;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.membership.backup.CallList.Outcome;
import dev.waggle.manager.core.membership.backup.CallList.Reply;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.HttpCalls.Identified;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;

/**
 * The requests between a restored manager and the nodes of its swarm. They accept expired
 * certificates, because the swarm may have been without managers for long. Calls block, and an
 * {@link IOException} has a one-line message for the user. Thread-safe.
 */
public final class RestoreClient {
  /** Allows for a slow first handshake, because a manager that times out counts as lost. */
  private static final Duration MANAGER_TIMEOUT = Duration.ofSeconds(4);

  /** Longer, because a node may query its managers twice before it answers. */
  private static final Duration NODE_TIMEOUT = MANAGER_TIMEOUT.multipliedBy(3);

  private static final int OK = 200;
  private static final int NO_CONTENT = 204;

  private static final int CONFLICT = 409;
  private static final int UNAVAILABLE = 503;

  private final ManagerCall managers;
  private final ManagerCall nodes;

  /** A manager, known by its certificate, and its epoch. */
  public record ManagerEpoch(ManagerAddress manager, EpochStatus status) {}

  public RestoreClient(ReloadableTls tls) {
    this.managers =
        new ManagerCall(
            tls.context(PeerRule.MANAGER, ExpiredCertificateRule.ANYBODY), "", MANAGER_TIMEOUT);
    this.nodes =
        new ManagerCall(
            tls.context(PeerRule.MEMBER, ExpiredCertificateRule.ANYBODY), "", NODE_TIMEOUT);
  }

  /** Queries the identity and epoch of the manager at {@code address} (host and port). */
  public ManagerEpoch manager(String address) throws IOException, InterruptedException {
    Identified peer = managers.at(address).getIdentified(Paths.EPOCH);
    return new ManagerEpoch(
        new ManagerAddress(node(peer), address), read(peer.answer(), EpochStatus.class));
  }

  /** Whether the manager at {@code address} has this node's key on record. */
  public boolean isListed(String address) throws IOException, InterruptedException {
    return managers.at(address).get("/_ping").status() != UNAVAILABLE;
  }

  /** Asks a node which managers it takes commands from. */
  public Followed queryFollowed(NodeId node, String address)
      throws IOException, InterruptedException {
    return read(requireFrom(node, nodes.at(address).getIdentified(Paths.FOLLOWED)), Followed.class);
  }

  /** Tells the node where the restored manager is. */
  public Reply requestRejoin(NodeId node, String address, Followed.Call call)
      throws IOException, InterruptedException {
    byte[] body = EngineJson.api().toJsonBytes(call);
    HttpAnswer answer = requireFrom(node, nodes.at(address).postIdentified(Paths.FOLLOWED, body));
    if (answer.status() == CONFLICT || answer.status() == UNAVAILABLE) {
      return new Reply(
          answer.status() == CONFLICT ? Outcome.REFUSED : Outcome.DEFERRED,
          JoinClient.message(answer));
    }
    requireSuccess(answer);
    return new Reply(Outcome.ACCEPTED, "");
  }

  private static HttpAnswer requireFrom(NodeId node, Identified peer) throws IOException {
    if (!node(peer).equals(node)) {
      throw new IOException("another node has its address");
    }
    return peer.answer();
  }

  private static NodeId node(Identified peer) throws IOException {
    try {
      return Identity.of(peer.chain().getFirst()).nodeId();
    } catch (CertificateException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static <T> T read(HttpAnswer answer, Class<T> type) throws IOException {
    requireSuccess(answer);
    try {
      return EngineJson.api().fromJson(answer.body(), type);
    } catch (MalformedJsonException | IllegalArgumentException e) {
      throw new IOException("its answer cannot be read: " + e.getMessage(), e);
    }
  }

  private static void requireSuccess(HttpAnswer answer) throws IOException {

    if (answer.status() != OK && answer.status() != NO_CONTENT) {
      throw new IOException(JoinClient.message(answer));
    }
  }
}
