package dev.waggle.agent.app;

import dev.waggle.model.id.NodeId;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;

/** The watch on this node's membership. Confined to the loop's thread. */
final class Membership {
  private static final Logger LOG = System.getLogger(Membership.class.getName());

  private final NodeDirectory directory;
  private String stamp = "";
  private String complaint = "";

  /**
   * The node's identity, and the certificate that it shows the managers: none while it is locked.
   */
  record Member(NodeIdentity identity, Optional<NodeCredentials> credentials) {
    boolean isSameNode(Member other) {
      return identity.nodeId().equals(other.identity.nodeId())
          && identity.clusterId().equals(other.identity.clusterId());
    }
  }

  /**
   * What was found.
   *
   * @param member empty if the node is in no swarm
   */
  record Found(Optional<Member> member) {}

  Membership(NodeDirectory directory) {
    this.directory = directory;
  }

  /** What is there now, if that changed since the last check; empty also if it cannot be read. */
  Optional<Found> poll() {
    try {
      String now = directory.stamp();
      if (now.equals(stamp)) {
        return Optional.empty();
      }
      Found found = new Found(member());
      stamp = now;
      return Optional.of(found);
    } catch (UncheckedIOException e) {
      complain(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  /**
   * Whether it is written down that this node is no longer that one, empty for any. That it is not
   * found does not say so: then all goes on as before, and the next check asks again.
   */
  boolean hasEnded(Optional<NodeId> node) {
    try {
      if (directory.hasEnded(node)) {
        return true;
      }
      complain("this node's identity is missing from its data directory");
    } catch (UncheckedIOException e) {
      complain(String.valueOf(e.getMessage()));
    }
    stamp = "";
    return false;
  }

  private void complain(String what) {
    if (!what.equals(complaint)) {
      LOG.log(Level.WARNING, "{0}; keeping the last known membership", what);
    }
    complaint = what;
  }

  /**
   * A node is a member from when its join is done until it begins to leave. In a rehearsal of a
   * restore it is none, so that its containers, ports and network rules stay as they are.
   */
  private Optional<Member> member() {
    return directory
        .identity()
        .filter(identity -> identity.stage().isMember() && !identity.rehearsal())
        .map(identity -> new Member(identity, directory.credentials()))
        .filter(member -> member.credentials().isPresent() || directory.isSealed());
  }
}
