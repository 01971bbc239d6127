package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The recoveries of lost nodes that the cluster remembers, the latest first. */
public final class Recoveries {

  private Recoveries() {}

  public static List<Recovery> all(ClusterState state) {
    return state.cluster().flatMap(cluster -> cluster.bookkeeping().recoveries()).orElse(List.of());
  }

  /** The recovery that will start the service, which its reset has stopped. */
  public static Optional<Recovery> holding(ClusterState state, ServiceSpec spec) {
    return all(state).stream()
        .filter(one -> Stopped.isByReset(spec) && !one.dataAwaitedBy(spec.nameOrEmpty()).isEmpty())
        .findFirst();
  }

  /** Whether a restore for the service has failed, and none is under way or left to a person. */
  public static boolean awaitsRetry(ClusterState state, ServiceSpec spec) {
    Set<Recovery.Step> steps =
        all(state).stream()
            .flatMap(one ->
                one.dataAwaitedBy(spec.nameOrEmpty()).stream()
                    .flatMap(data -> one.restoresOf(data).stream()))
            .map(Recovery.Restore::step)
            .filter(step -> step != Recovery.Step.RESTORED)
            .collect(Collectors.toSet());
    return Stopped.isByReset(spec) && steps.equals(Set.of(Recovery.Step.FAILED));
  }

  /** Says which of the services a recovery keeps stopped, and what goes on with it. */
  public static Optional<String> advice(ClusterState state, List<Service> services) {
    List<Service> held =
        services.stream().filter(one -> holding(state, one.spec()).isPresent()).toList();
    return held.stream()
        .findFirst()
        .flatMap(first -> holding(state, first.spec()))
        .map(recovery ->
            "%s %s stopped until the data is restored: run \"%s\""
                .formatted(
                    Words.names(held.stream().map(Service::name).toList()),
                    Words.form(held.size(), "stays", "stay"),
                    DataCommands.recover(recovery.node())));
  }

  public static void store(Draft draft, List<Recovery> all) {
    if (!all.equals(all(draft.state()))) {
      Cluster cluster = draft.state().cluster().orElseThrow();
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withRecoveries(Optional.of(all))));
    }
  }
}
