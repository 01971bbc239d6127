package dev.waggle.model.api;

import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.Optional;

/**
 * The plan or the result of {@code waggle volume reset}.
 *
 * @param node the node whose pin is given up
 * @param ofMember whether it is the data of one member of a cluster
 * @param stopped the services that would meet the empty data. A scheduled job is suspended
 * @param servers the services that run on it, so that a restore can reach it
 * @param stoppedServers those of {@code stopped} that a restore goes through
 * @param jobs the backup jobs that save it
 * @param oldCopies the other nodes that have an old copy. No task starts there until it is deleted
 */
public record VolumeReset(
    String name,
    String node,
    String nodeId,
    boolean nodeIsDown,
    boolean ofMember,
    List<Affected> stopped,
    List<Affected> servers,
    List<Affected> stoppedServers,
    List<Affected> jobs,
    List<String> oldCopies) {
  /** A service, and its stack. */
  public record Affected(String service, Optional<String> stack) {}

  public VolumeReset {
    stopped = Copies.of(stopped);
    servers = Copies.of(servers);
    stoppedServers = Copies.of(stoppedServers);
    jobs = Copies.of(jobs);
    oldCopies = Copies.of(oldCopies);
  }
}
