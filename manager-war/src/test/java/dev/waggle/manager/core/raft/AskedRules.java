package dev.waggle.manager.core.raft;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Records which rules were called, and on which thread. */
public final class AskedRules extends RaftRules {
  private final Set<String> asked = new ConcurrentSkipListSet<>();

  private void note(String rule) {
    asked.add(rule + " on " + Thread.currentThread().getName());
  }

  @Override
  public AppendPlan append(LogView log, long prev, long prevTerm, List<Long> terms, long commit) {
    note("append");
    return super.append(log, prev, prevTerm, terms, commit);
  }

  @Override
  VoteReply vote(Voter mine, Candidacy asking) {
    note("vote");
    return super.vote(mine, asking);
  }

  @Override
  public boolean needsSnapshot(LogView log, long index, long term) {
    note("install");
    return super.needsSnapshot(log, index, term);
  }

  public Set<String> asked() {
    return asked;
  }
}
