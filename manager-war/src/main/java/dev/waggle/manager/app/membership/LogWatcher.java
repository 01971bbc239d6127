package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.history.HistoryFeed;
import dev.waggle.manager.app.manager.MachineProbes;
import dev.waggle.manager.app.manager.ManagerRuntime;
import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.membership.lifecycle.ManagerList;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.protocol.NodeIdentity;
import java.util.List;
import java.util.function.Consumer;

/** Distributes applied entries to the node's parts. Runs on Raft's threads, so never blocks. */
record LogWatcher(
    NodeRuntime runtime,
    HistoryFeed history,
    EventFeed events,
    MachineProbes probes,
    Runnable stateChanged)
    implements ManagerRuntime.Watcher {

  @Override
  public void leadershipChanged() {
    runtime.current().leadershipChanged();
    runtime.current().checkRoles();
  }

  @Override
  public void applied(Applied entry) {
    runtime.certificates().update(entry.state());
    history.onApplied(entry);
    events.applied(entry);
    runtime.current().stateChanged();
    if (changes(entry, ObjectKind.NODE)) {
      stateChanged.run();
      leadershipChanged(); // the entry may hold the leader's address
    } else if (changes(entry, ObjectKind.CLUSTER)) {
      stateChanged.run();
    } else if (entry.events().isEmpty()) {
      runtime.current().checkRoles(); // the entry may have changed the voters
    }
    if (changes(entry, ObjectKind.CONSOLE_SESSION)) {
      runtime.current().sessionsChanged();
    }
  }

  private static boolean changes(Applied entry, ObjectKind kind) {
    return entry.events().stream().anyMatch(event -> event.ref().kind() == kind);
  }

  @Override
  public void restored(ClusterState state) {
    runtime.certificates().update(state);
    history.onRestored(state);
    events.restored(state);
    runtime.current().sessionsChanged();
    stateChanged.run();
  }

  @Override
  public void probe(List<ProbeRequest> requests, Consumer<ProbeResult> result) {
    boolean expired =
        !requests.isEmpty()
            && runtime
                .activeCertificate()
                .filter(
                    own -> runtime.externalCa().isRenewalOverdue(own, runtime.clock().instant()))
                .isPresent();
    Consumer<ProbeResult> listener =
        expired ? outcome -> result.accept(outcome.withLeaderExpired()) : result;
    runtime.identity().ifPresent(self -> probe(self, requests, listener));
  }

  private void probe(NodeIdentity self, List<ProbeRequest> requests, Consumer<ProbeResult> result) {
    probes.probe(self, requests, result);
    for (ProbeRequest request : requests) {
      runtime
          .current()
          .localState()
          .flatMap(state -> ManagerList.manager(state, request.node()))
          .ifPresent(manager -> probes.checkLocked(self, manager, request, result));
    }
  }
}
