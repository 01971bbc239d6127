package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.os.Programs;
import dev.waggle.model.id.ClusterId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The published ports that a node with another data directory has left. They are not closed: that
 * node may only be stopped, or this one may have been given the wrong directory.
 */
final class LeftoverPorts {
  private static final int MAX_NAMED = 10;

  private LeftoverPorts() {}

  /**
   * Returns a warning for the operator; empty if no ports are left over.
   *
   * @param directory the mesh's runtime directory
   * @param ownSwarm the swarm of this node
   * @param abandoned whether the rules exist and no running node manages them
   */
  static Optional<String> advice(
      Path directory, Optional<ClusterId> ownSwarm, BooleanSupplier abandoned) {
    List<String> ports = HeldPorts.ofOtherSwarms(directory, ownSwarm);
    if (ports.isEmpty() || !abandoned.getAsBoolean()) {
      return Optional.empty();
    }
    return Optional.of(
        "the rules of an earlier node still serve published ports on this host (%s%s): start that node with its data directory, or stop this one and run waggle clean --force, which also removes the host's tasks"
            .formatted(
                String.join(", ", ports.subList(0, Math.min(MAX_NAMED, ports.size()))),
                ports.size() > MAX_NAMED ? " and others" : ""));
  }

  /** Asks the kernel, since a new network namespace may reuse an old one's number and files. */
  static boolean kernelHasRules() {
    return Programs.run("nft list chain ip waggle pre").succeeded();
  }
}
