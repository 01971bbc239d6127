package dev.waggle.protocol;

import dev.waggle.model.meta.Release;
import dev.waggle.model.spec.Availability;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * {@code POST /waggle/v1/join}: a machine asks to become a node.
 *
 * @param token the join token, which decides the role
 * @param certificateRequest PEM text. A second request with the same key counts as a retry
 * @param addr host and port of the node's cluster port; empty to use the request's source
 * @param raftAddr likewise for its Raft port, used if it becomes a manager
 * @param greeting the text that both ports send on connect during the join, so that an unreachable
 *     node is detected before it becomes a manager
 * @param readsFormat the newest state format that the node's version reads
 * @param patienceMillis the node's timeout for this request
 * @param version the release that the node runs; 0.6 says none
 */
public record JoinRequest(
    String token,
    String certificateRequest,
    Optional<Availability> availability,
    Optional<String> addr,
    Optional<String> raftAddr,
    Optional<String> dataPathAddr,
    Optional<String> greeting,
    OptionalLong readsFormat,
    OptionalLong patienceMillis,
    Optional<Release> version) {

  @Override
  public String toString() {
    return "JoinRequest[token ***, " + availability + ", " + addr + ", " + raftAddr + "]";
  }
}
