package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.adapter.raft.library.RunningRaft;
import dev.waggle.manager.core.raft.RaftMessage;
import dev.waggle.node.Threads;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.raft.util.Utils;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;
import org.jspecify.annotations.Nullable;

/**
 * Carries a member's messages through one JGroups stack, and knows the address of each raft id.
 * What arrives goes into the queue of the library's {@code RAFT}, which outlives the stack.
 */
public final class RaftProtocol extends Protocol {
  /** The protocol id in each message. Managers of earlier releases depend on this value. */
  static final short ID = 1521;

  static {
    RaftMessageHeader.register();
    ClassConfigurator.addProtocol(ID, RaftProtocol.class);
  }

  private static final System.Logger LOG = System.getLogger(RaftProtocol.class.getName());

  private final Object snapshotLock = new Object();
  private final RunningRaft raft;
  private final LowDiskMembers lowDiskMembers;
  private volatile Map<String, Address> addresses = Map.of();
  private volatile boolean warnedOfFormat;
  private @Nullable ElectionProtocol election;

  RaftProtocol(RunningRaft raft, LowDiskMembers lowDiskMembers) {
    this.raft = raft;
    this.lowDiskMembers = lowDiskMembers;
  }

  /** Whether the message is an append, a snapshot or an answer to one. */
  static boolean isReplication(Message message) {
    return message.getHeader(ID) != null;
  }

  void setElection(ElectionProtocol protocol) {
    election = protocol;
  }

  /** Sends a message, best effort. A member that was never in a view has no known address. */
  void send(String to, RaftMessage message) {
    Address address = addresses.get(to);
    ElectionProtocol voteProtocol = election;
    if (address == null || voteProtocol == null) {
      return;
    }
    if (message instanceof RaftMessage.InstallSnapshot) {
      // Encoding a snapshot is slow and must not block the Raft thread.
      Threads.daemon("raft-snapshot", () -> sendSnapshot(address, voteProtocol, message)).start();
    } else {
      send(address, voteProtocol, message);
    }
  }

  /** Sends one snapshot at a time, because each is copied in memory several times. */
  private void sendSnapshot(Address address, ElectionProtocol voteProtocol, RaftMessage message) {
    synchronized (snapshotLock) {
      send(address, voteProtocol, message);
    }
  }

  private void send(Address address, ElectionProtocol voteProtocol, RaftMessage message) {
    byte[] body = lowDiskMembers.encode(message);
    if (message instanceof RaftMessage.VoteRequest || message instanceof RaftMessage.VoteAnswer) {
      voteProtocol.send(address, message.term(), body);
    } else {
      // Raft retransmits by itself. JGroups would buffer all messages to a dead peer.
      down_prot.down(
          new BytesMessage(address, body)
              .putHeader(id, new RaftMessageHeader(message.term()))
              .setFlag(Message.Flag.NO_RELIABILITY));
    }
  }

  /** Decodes a message on any JGroups thread, and queues it for the Raft thread. */
  void onMessage(Message message, RaftHeader header) {
    if (!(header instanceof RaftMessageHeader ours) || !ours.isKnownFormat()) {
      refuseFormat(message, header);
      return;
    }
    try {
      RaftMessage decoded =
          RaftMessageCodec.decode(message.getArray(), message.getOffset(), message.getLength());
      String from = Utils.extractRaftId(message.src());
      lowDiskMembers.onMessage(
          from, decoded, message.getArray(), message.getOffset(), message.getLength());
      raft.submit((node, now) -> node.receive(now, from, decoded));
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "unreadable message from " + message.src(), e);
    }
  }

  private void refuseFormat(Message message, RaftHeader header) {
    if (!warnedOfFormat) {
      warnedOfFormat = true;
      LOG.log(
          System.Logger.Level.ERROR,
          "manager {0} uses a different Raft message format ({1}): run the same version on"
              + " all managers",
          message.src(),
          header instanceof RaftMessageHeader h ? h.format() : header);
    }
  }

  void handleView(View next) {
    Map<String, Address> byId = new TreeMap<>();
    boolean duplicate = false;
    for (Address address : next.getMembersRaw()) {
      duplicate |= byId.put(Utils.extractRaftId(address), address) != null;
    }
    if (duplicate) {
      LOG.log(
          System.Logger.Level.ERROR,
          "two managers run with the same raft id, so no leader can be elected: stop the copy ({0})",
          next);
    }
    boolean hasDuplicate = duplicate;
    byId.remove(raft.raftId());
    addresses = withAbsentVoters(byId);
    raft.submit((node, now) -> node.onView(now, byId.keySet(), hasDuplicate));
  }

  private Map<String, Address> withAbsentVoters(Map<String, Address> inView) {
    Map<String, Address> all = new TreeMap<>(addresses);
    all.keySet().retainAll(raft.status().voters());
    all.putAll(inView);
    return all;
  }

  @Override
  public @Nullable Object up(Message message) {
    RaftHeader header = message.getHeader(id);
    if (header == null) {
      return up_prot.up(message);
    }
    onMessage(message, header);
    return null;
  }

  @Override
  public void up(MessageBatch batch) {
    for (Iterator<Message> it = batch.iterator(); it.hasNext(); ) {
      Message message = it.next();
      RaftHeader header = message.getHeader(id);
      if (header != null) {
        it.remove();
        onMessage(message, header);
      }
    }
    if (!batch.isEmpty()) {
      up_prot.up(batch);
    }
  }
}
