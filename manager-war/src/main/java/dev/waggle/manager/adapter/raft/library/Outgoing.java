package dev.waggle.manager.adapter.raft.library;

import dev.waggle.manager.core.raft.Outbox;
import dev.waggle.manager.core.raft.RaftMessage;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.AppendEntriesResponse;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.raft.util.Utils;
import org.jgroups.stack.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * The protocol below the library's {@code RAFT}. Translates and sends its messages; a multicast
 * becomes a unicast to each member whose window has room. Confined to the Raft thread.
 */
final class Outgoing extends Protocol {
  record Peer(Address address, SendWindow window) {}

  private final RAFT raft;
  private final Outbox outbox;

  /** Sorted, so that simulations send messages in a reproducible order. */
  private final Map<String, Peer> peers = new TreeMap<>();

  private long now;
  private long round;

  Outgoing(RAFT raft, Outbox outbox) {
    this.raft = raft;
    this.outbox = outbox;
  }

  /** Sets the current time for the next call into the library. */
  void setTime(long time) {
    now = time;
  }

  /** Sets the id of the leader's read confirmation, which the next append answer must echo. */
  void setReadRound(long readRound) {
    round = readRound;
  }

  void setReachable(Set<String> others) {
    peers.keySet().retainAll(others);
    for (String other : others) {
      peers.computeIfAbsent(other, key -> new Peer(RaftAddresses.fixed(key), new SendWindow()));
    }
  }

  Collection<Peer> peers() {
    return peers.values();
  }

  Peer peer(String raftId) {
    return Objects.requireNonNull(peers.get(raftId), raftId);
  }

  /** Returns the member's match index; 0 if the leader cannot reach it. */
  long matchIndex(String raftId) {
    Peer peer = peers.get(raftId);
    return peer == null ? 0 : raft.commitTable().get(peer.address()).matchIndex();
  }

  @Override
  public @Nullable Object down(Message message) {
    RaftHeader header = message.getHeader(raft.getId());
    if (header instanceof AppendEntriesResponse response) {
      send(Utils.extractRaftId(message.dest()), RaftMapping.fromLibrary(response, round));
      return null;
    }
    RaftMessage.Append append =
        RaftMapping.fromLibrary((AppendEntriesRequest) header, message.getObject());
    if (message.dest() == null) {
      multicast(append);
    } else {
      sendEntries(Utils.extractRaftId(message.dest()), append);
    }
    return null;
  }

  private void multicast(RaftMessage.Append batch) {
    peers.forEach((to, peer) -> {
      if (peer.window().hasRoomFor(batch, matchIndex(to))) {
        sendEntries(to, batch);
      }
    });
  }

  private void sendEntries(String to, RaftMessage.Append append) {
    peer(to).window().onSent(now, append);
    send(to, append);
  }

  void sendSnapshot(String to, RaftMessage.InstallSnapshot snapshot) {
    if (peer(to).window().tryStartSnapshot(now)) {
      send(to, snapshot);
    }
  }

  void send(String to, RaftMessage message) {
    outbox.send(to, message);
  }
}
