package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.reading.console.ServiceReport;
import dev.waggle.manager.core.reading.console.ViewAnswer;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.manager.core.reading.site.SteadySites;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.site.SiteStatus;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The console's views of this manager's state, computed once per log index and shared. */
public final class LiveViews implements ViewSource {
  private final CurrentManager current;
  private final LeaderStatusCache leaderStatuses;
  private final SiteSource sites;
  private final SteadySites steady = new SteadySites();

  /** Weak, so that no old state stays in memory for a console that was closed. */
  private WeakReference<Shared> last = new WeakReference<>(null);

  public LiveViews(CurrentManager current, PeerHttp peers, SiteSource sites) {
    this.sites = sites;
    this.current = current;
    this.leaderStatuses =
        new LeaderStatusCache(LeaderStatusCache.httpFetcher(peers), System::nanoTime);
  }

  @Override
  public UsageSnapshot usage() {
    return current.usage();
  }

  @Override
  public Map<NodeId, LiveStatus> liveStatuses() {
    return current
        .remoteLeader()
        .map(leaderStatuses::of)
        .orElseGet(() -> current.thisNodeLeads() ? current.liveStatuses() : Map.of());
  }

  @Override
  public Moment now() {
    Map<NodeId, LiveStatus> statuses = liveStatuses();
    ManagerRuntime manager = current.manager();
    ClusterState state = manager.state();
    if (state.cluster().isEmpty()) {
      throw RejectedException.unavailable(LocalSwarm.MANAGER_NOT_READY);
    }
    return cachedViews(
        state,
        new RuntimeFacts(Optional.of(manager.managers()), statuses, manager.authors(), sites()));
  }

  /** Locks apart from the views, because the watch may be busy. */
  private List<SiteStatus> sites() {
    synchronized (steady) {
      return steady.of(sites.statuses());
    }
  }

  private synchronized Moment cachedViews(ClusterState state, RuntimeFacts facts) {
    Shared cached = last.get();
    if (cached == null || !cached.state.equals(state) || !cached.facts.equals(facts)) {
      cached = new Shared(state, facts);
      last = new WeakReference<>(cached);
    }
    return cached;
  }

  private static final class Shared implements Moment {
    private final ClusterState state;
    private final RuntimeFacts facts;
    private final Views views;

    Shared(ClusterState state, RuntimeFacts facts) {
      this.state = state;
      this.facts = facts;
      this.views = new Views(state, facts);
    }

    @Override
    public synchronized ViewAnswer answer(ViewQuery query) {
      return views.answer(query);
    }

    @Override
    public synchronized ServiceReport explain(String service) {
      return views.explain(service);
    }

    @Override
    public synchronized RebalanceReport rebalance() {
      return views.rebalance();
    }
  }
}
