package dev.waggle.manager.adapter.raft;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jspecify.annotations.Nullable;

/**
 * A failure detector that also reports silent members to the transport. JGroups excludes only
 * members that the coordinator cannot reach, so two members that are cut off from each other can
 * stay in one view. The timeouts for silence and for verifying a suspect suit an idle machine; both
 * scale with Raft's current silence limit.
 *
 * <p>Any message counts as a heartbeat, also in earlier releases. So a member that gets Raft's
 * messages is sent no extra heartbeats.
 */
public final class SilenceDetector extends FD_ALL3 {
  static final short ID = 1523;

  static {
    ClassConfigurator.addProtocol(ID, SilenceDetector.class);
  }

  private static final long VERIFY_MILLIS = 200;

  private final RaftTransport transport;
  private final VERIFY_SUSPECT2 verification;
  private final Supplier<Duration> silenceLimit;
  private final Map<Address, Long> silentSince = new ConcurrentHashMap<>();
  private final Map<Address, Long> sentAt = new ConcurrentHashMap<>();

  SilenceDetector(
      RaftTransport transport, VERIFY_SUSPECT2 verification, Supplier<Duration> silenceLimit) {
    this.transport = transport;
    this.verification = verification.setTimeout(VERIFY_MILLIS);
    this.silenceLimit = silenceLimit;
  }

  @Override
  protected Runnable createTimeoutChecker() {
    Runnable checker = super.createTimeoutChecker();
    return () -> {
      verification.setTimeout(VERIFY_MILLIS * silenceLimit.get().toMillis() / getTimeout());
      sendHeartbeats();
      checker.run();
    };
  }

  /** Does nothing: the timeout checker sends the heartbeats, which saves a timer. */
  @Override
  protected void startHeartbeatSender() {}

  private void sendHeartbeats() {
    List<Address> all;
    synchronized (this) {
      all = List.copyOf(members);
    }
    // A bit over one interval, so that an idle leader's Raft heartbeats still count as recent.
    long cutoff = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(interval * 7 / 6);
    for (Address member : all) {
      if (!member.equals(local_addr) && sentAt.getOrDefault(member, cutoff) - cutoff <= 0) {
        down_prot.down(new EmptyMessage(member).putHeader(id, new HeartbeatHeader()));
        num_heartbeats_sent++;
      }
    }
  }

  @Override
  public @Nullable Object down(Message message) {
    if (RaftProtocol.isReplication(message)) {
      sentAt.put(message.dest(), System.nanoTime());
    }
    return super.down(message);
  }

  @Override
  protected <T> boolean needsToBeSuspected(Address member, T heartbeats) {
    if (!super.needsToBeSuspected(member, heartbeats)) {
      silentSince.remove(member);
      return false;
    }
    long now = System.nanoTime();
    long since = silentSince.computeIfAbsent(member, _ -> now);
    return now - since >= silenceLimit.get().minusMillis(getTimeout()).toNanos();
  }

  @Override
  protected void retainKeys(List<Address> members) {
    super.retainKeys(members);
    silentSince.keySet().retainAll(members);
    sentAt.keySet().retainAll(members);
  }

  @Override
  protected void suspect(List<Address> suspects) {
    super.suspect(suspects);
    transport.disconnectSilent(suspects);
  }
}
