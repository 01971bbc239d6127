package dev.waggle.dispatch;

import dev.waggle.model.spec.Availability;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * {@code POST /waggle/v1/join}: a machine asks to become a node.
 *
 * @param token decides the role
 * @param certificateRequest PEM text. A request with the same key is the same machine asking again
 *     because it did not hear the answer
 * @param addr host and port of the node's cluster port; empty to be told by where it comes from
 * @param raftAddr host and port of its Raft port, used if it becomes a manager; empty likewise
 * @param greeting what both ports send to whoever connects while it asks, so that a manager which
 *     the others could not reach is found out before it is one; older versions say nothing
 * @param readsFormat the newest format of the state that its version reads; empty from older
 *     versions
 * @param patienceMillis how long it waits for the answer; empty from older versions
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
    OptionalLong patienceMillis) {

  /** As older versions ask: nobody greets. */
  public JoinRequest(
      String token,
      String certificateRequest,
      Optional<Availability> availability,
      Optional<String> addr,
      Optional<String> raftAddr,
      Optional<String> dataPathAddr) {
    this(
        token,
        certificateRequest,
        availability,
        addr,
        raftAddr,
        dataPathAddr,
        Optional.empty(),
        OptionalLong.empty(),
        OptionalLong.empty());
  }

  @Override
  public String toString() {
    return "JoinRequest[token ***, " + availability + ", " + addr + ", " + raftAddr + "]";
  }
}
