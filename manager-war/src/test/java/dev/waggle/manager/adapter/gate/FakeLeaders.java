package dev.waggle.manager.adapter.gate;

import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A view of the leadership that a test sets. */
public final class FakeLeaders implements LeaderView {
  private Optional<Leader> leader = Optional.empty();
  public volatile boolean starting;
  private boolean leads = true;
  private boolean manager = true;
  private CompletableFuture<Void> change = new CompletableFuture<>();

  @Override
  public synchronized Optional<Leader> leader() {
    return leader;
  }

  @Override
  public synchronized boolean thisNodeLeads() {
    return leads;
  }

  @Override
  public synchronized boolean isManager() {
    return manager;
  }

  @Override
  public boolean isStarting() {
    return starting;
  }

  @Override
  public synchronized CompletionStage<Void> changed() {
    return change;
  }

  public void thisNode() {
    set(true, true, Optional.empty());
  }

  public void nobody() {
    set(true, false, Optional.empty());
  }

  public void noManager() {
    set(false, false, Optional.empty());
  }

  public void other(Leader other) {
    set(true, false, Optional.of(other));
  }

  /** Like {@link #other}, without notifying listeners, as when an address is learned late. */
  public synchronized void silently(Leader other) {
    leads = false;
    leader = Optional.of(other);
  }

  private void set(boolean isManager, boolean isLeader, Optional<Leader> who) {
    CompletableFuture<Void> before;
    synchronized (this) {
      manager = isManager;
      leads = isLeader;
      leader = who;
      before = change;
      change = new CompletableFuture<>();
    }
    before.complete(null);
  }
}
