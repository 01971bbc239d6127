package dev.waggle.agent.app;

import dev.waggle.model.id.NodeId;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;

/** Polls the data directory for this node's membership. Confined to the loop's thread. */
final class Membership {
  private static final Logger LOG = System.getLogger(Membership.class.getName());

  private final NodeDirectory directory;
  private String stamp = "";
  private String lastWarning = "";

  /** The node's identity and TLS credentials. The credentials are empty while it is locked. */
  record Member(NodeIdentity identity, Optional<NodeCredentials> credentials) {
    boolean isSameNode(Member other) {
      return identity.nodeId().equals(other.identity.nodeId())
          && identity.clusterId().equals(other.identity.clusterId());
    }
  }

  /** The result of a poll. {@code member} is empty if the node is in no swarm. */
  record PollResult(Optional<Member> member) {}

  Membership(NodeDirectory directory) {
    this.directory = directory;
  }

  /** Returns the membership if its files have changed; empty if unchanged or unreadable. */
  Optional<PollResult> poll() {
    try {
      String newStamp = directory.stamp();
      if (newStamp.equals(stamp)) {
        return Optional.empty();
      }
      PollResult found = new PollResult(member());
      stamp = newStamp;
      return Optional.of(found);
    } catch (UncheckedIOException e) {
      warnOnce(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  /**
   * Whether the data directory records the end of that membership, or of any if {@code node} is
   * empty. A missing identity file is no proof: the node carries on, and the next poll rechecks.
   */
  boolean hasEnded(Optional<NodeId> node) {
    try {
      if (directory.hasEnded(node)) {
        return true;
      }
      warnOnce("this node's identity is missing from its data directory");
    } catch (UncheckedIOException e) {
      warnOnce(String.valueOf(e.getMessage()));
    }
    stamp = "";
    return false;
  }

  private void warnOnce(String message) {
    if (!message.equals(lastWarning)) {
      LOG.log(Level.WARNING, "{0}; keeping the last known membership", message);
    }
    lastWarning = message;
  }

  /**
   * A node is a member from when its join is done until it begins to leave. In a trial run of a
   * restore it is not a member, so that its containers, ports and network rules stay as they are.
   */
  private Optional<Member> member() {
    return directory
        .identity()
        .filter(identity -> identity.stage().isMember() && !identity.rehearsal())
        .map(identity -> new Member(identity, directory.credentials()))
        .filter(member -> member.credentials().isPresent() || directory.isSealed());
  }
}
