package dev.waggle.manager.core.reading.console;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.committed;
import static dev.waggle.manager.core.Clusters.draftOf;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.TaskFixture;
import dev.waggle.manager.core.TestContext;
import dev.waggle.manager.core.deciders.allocate.Allocator;
import dev.waggle.manager.core.deciders.orchestrator.GlobalOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.ReplicatedOrchestrator;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Queries the console's views as a page does. */
final class Viewing {
  static final long MB = 1 << 20;
  static final long CPU = 1_000_000_000;

  private Viewing() {}

  /** The state after the real orchestrators and the real scheduler have run. */
  static ClusterState decided(Clusters.Part... parts) {
    Draft draft = draftOf(clusterWith(parts));
    TestContext context = at(1_000);
    List.of(
            new ReplicatedOrchestrator(),
            new GlobalOrchestrator(),
            new Allocator(),
            new Scheduler(_ -> true, _ -> true))
        .forEach(decider -> decider.decide(draft, context));
    return committed(draft, context);
  }

  static Clusters.Part failing(TaskFixture task, String error) {
    Task built = task.observed(TaskState.FAILED).desired(TaskState.SHUTDOWN).build();
    return () -> Stream.of(built.withStatus(built.status().withErr(error)));
  }

  /** A path with its query, such as {@code tasks?node=n1}. */
  static ViewQuery query(String address) {
    String[] parts = address.split("[?&]", -1);
    Map<String, List<String>> parameters = new HashMap<>();
    Stream.of(parts)
        .skip(1)
        .map(pair -> pair.split("=", 2))
        .forEach(pair -> parameters.computeIfAbsent(pair[0], _ -> new ArrayList<>()).add(pair[1]));
    return ViewQuery.parse(parts[0], parameters);
  }

  static <T> T view(ClusterState state, String address, Class<T> type) {
    return view(state, RuntimeFacts.NONE, address, type);
  }

  static <T> T view(ClusterState state, RuntimeFacts facts, String address, Class<T> type) {
    return type.cast(new Views(state, facts).answer(query(address)));
  }

  static ServiceView web(ClusterState state) {
    return view(state, "services/web", ServiceView.class);
  }
}
