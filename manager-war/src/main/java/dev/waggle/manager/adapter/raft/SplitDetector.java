package dev.waggle.manager.adapter.raft;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.ViewId;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.MERGE3;
import org.jgroups.raft.util.Utils;
import org.jgroups.util.TimeScheduler;

/**
 * The library's search for other views to merge with. A search costs three messages for each
 * member, so most are skipped while nothing hints at a split: no new view, no voter that is missing
 * from it, and no member that reports another one.
 */
public final class SplitDetector extends MERGE3 {
  /** After a hint of a split, each of the next ten ticks searches. Later, only every tenth does. */
  static final int SEARCH_TICKS = 10;

  private final Supplier<List<String>> voters;
  private final AtomicLong ticksSinceHint = new AtomicLong();

  SplitDetector(Supplier<List<String>> voters) {
    this.voters = voters;
    id = ClassConfigurator.getProtocolId(MERGE3.class); // the id that earlier releases use
    setMinInterval(500).setMaxInterval(1500);
  }

  /** Called with each view. */
  @Override
  protected synchronized void startInfoSender() {
    stopInfoSender();
    ticksSinceHint.set(0);
    info_sender_future = timer.scheduleWithDynamicInterval(new Ticker(), false);
  }

  private final class Ticker implements TimeScheduler.Task {
    @Override
    public void run() {
      tick();
    }

    @Override
    public long nextInterval() {
      return ((TimeScheduler.Task) info_sender).nextInterval();
    }
  }

  void tick() {
    if (!view.getMembers().stream().map(Utils::extractRaftId).toList().containsAll(voters.get())) {
      ticksSinceHint.set(0);
    }
    long ticks = ticksSinceHint.incrementAndGet();
    if (ticks < SEARCH_TICKS || ticks % SEARCH_TICKS == 0) {
      sendInfo();
    }
  }

  /** Another view id is a hint, too: a member that was frozen may not know that it was excluded. */
  @Override
  protected void addInfo(Address sender, ViewId senderView, String name, PhysicalAddress address) {
    super.addInfo(sender, senderView, name, address);
    View own = view;
    if (own != null
        && !own.getViewId().equals(senderView)
        && ticksSinceHint.getAndSet(0) >= SEARCH_TICKS) {
      sendInfo();
    }
  }
}
