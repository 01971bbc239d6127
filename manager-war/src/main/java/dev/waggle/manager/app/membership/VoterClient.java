package dev.waggle.manager.app.membership;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.node.HttpAnswer;
import dev.waggle.protocol.AddressChange;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.RaftMembership;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The client that asks the leader, through any manager, to add this node to the Raft voters, to
 * update its address there, or to remove it.
 */
final class VoterClient {
  private static final Logger LOG = System.getLogger(VoterClient.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private final PeerHttp peers;
  private final BooleanSupplier leads;
  private final Admission admission;

  /**
   * @param admission called directly while this node leads
   */
  VoterClient(PeerHttp peers, BooleanSupplier leads, Admission admission) {
    this.peers = peers;
    this.leads = leads;
    this.admission = admission;
  }

  /** Asks to become a voter, and returns whether this node is one now. */
  boolean becomeVoter(NodeIdentity self) {
    return leads.getAsBoolean() || post(self, Paths.JOIN_VOTERS); // a leader is a voter
  }

  /** Asks to be removed from the voters, and returns whether that succeeded. */
  boolean leaveVoters(NodeIdentity self) {
    if (leads.getAsBoolean()) {
      admission.leaveVoters(self.nodeId());
      return true;
    }
    return post(self, Paths.LEAVE_VOTERS);
  }

  /** Requests a new raft id; empty if no manager grants it. */
  Optional<RaftMembership> readmit(NodeIdentity self) {
    return postToAny(self, Paths.READMIT).map(VoterClient::parseMembership);
  }

  /** Reports this node's new addresses, and returns whether the leader accepted them. */
  boolean reportAddresses(NodeIdentity self, AddressChange listeners) {
    if (leads.getAsBoolean()) {
      return reportLocally(self, listeners);
    }
    byte[] body = EngineJson.api().toJsonBytes(listeners);
    return postToAny(self, Paths.VOTER_ADDRESS, HttpRequest.BodyPublishers.ofByteArray(body))
        .isPresent();
  }

  private boolean reportLocally(NodeIdentity self, AddressChange addresses) {
    try {
      admission.updateAddresses(self.nodeId(), addresses);
      return true;
    } catch (RejectedException e) {
      LOG.log(
          Level.WARNING, "cannot report the new address to the managers yet: " + e.getMessage());
      return false;
    }
  }

  private static RaftMembership parseMembership(byte[] body) {
    try {
      return EngineJson.api().fromJson(body, RaftMembership.class);
    } catch (MalformedJsonException e) {
      throw new IllegalStateException(
          "the leader's response is not a valid Raft membership: " + e.getMessage(), e);
    }
  }

  private boolean post(NodeIdentity self, String path) {
    return postToAny(self, path).isPresent();
  }

  /** Tries the other managers in turn, and returns the first successful response's body. */
  private Optional<byte[]> postToAny(NodeIdentity self, String path) {
    return postToAny(self, path, HttpRequest.BodyPublishers.noBody());
  }

  private Optional<byte[]> postToAny(
      NodeIdentity self, String path, HttpRequest.BodyPublisher body) {
    return self.otherManagers().stream()
        .takeWhile(_ -> !Thread.currentThread().isInterrupted())
        .flatMap(manager -> post(manager, path, body).stream())
        .findFirst();
  }

  private Optional<byte[]> post(
      ManagerAddress manager, String path, HttpRequest.BodyPublisher body) {
    try {
      Optional<HttpAnswer> answer =
          peers.send(manager.addr(), path, TIMEOUT, HttpRequest.newBuilder().POST(body));
      answer.ifPresent(response ->
          LOG.log(
              Level.DEBUG,
              "{0}{1}: {2} {3}",
              manager.addr(),
              path,
              response.status(),
              new String(response.body(), StandardCharsets.UTF_8)));
      return answer.filter(response -> response.status() == 200).map(HttpAnswer::body);
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "{0}{1}: {2}", manager.addr(), path, e);
      return Optional.empty();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
