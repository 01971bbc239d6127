package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.service.DeferredJobs;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DataHistory;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What must not run while a person has services stopped, since data may be being restored. A deploy
 * stores their new specs all the same, and a start runs those.
 *
 * @param specs of all services of the stack, as they will be
 * @param byHand the services that a person has stopped, and that stay so
 * @param former the stored specs of those that stay stopped for a failed restore, and of the
 *     stopped services that are removed, by the name of their successor
 */
record KeptStops(List<ServiceSpec> specs, Set<String> byHand, Map<String, ServiceSpec> former) {
  /**
   * @param written the specs that replace or join those of the stack
   * @param starts whether a person has chosen to start the service of that name
   */
  static KeptStops of(Stack stack, List<ServiceSpec> written, Predicate<String> starts) {
    Map<String, ServiceSpec> specs = new TreeMap<>();
    stack.services().forEach(service -> specs.put(service.name(), service.spec()));
    Set<String> byHand =
        specs.values().stream()
            .filter(spec -> Stopped.isByHand(spec) && !starts.test(spec.nameOrEmpty()))
            .map(ServiceSpec::nameOrEmpty)
            .collect(Collectors.toSet());
    Map<String, ServiceSpec> restoring = new HashMap<>(specs);
    restoring
        .values()
        .removeIf(spec ->
            !Recoveries.awaitsRetry(stack.state(), spec) || starts.test(spec.nameOrEmpty()));
    written.forEach(spec -> specs.put(spec.nameOrEmpty(), spec));
    return new KeptStops(List.copyOf(specs.values()), byHand, restoring);
  }

  /**
   * Also keeps a stopped service that gets another name. No deploy starts what awaits a failed
   * restore: it may be there to mend that.
   */
  static KeptStops of(Stack stack, DesiredStack wanted, boolean starts) {
    KeptStops kept =
        of(
            stack,
            wanted.services(),
            name ->
                starts
                    && stack.service(name).filter(one -> Stopped.isByReset(one.spec())).isEmpty());
    Set<String> staying = new HashSet<>(wanted.inactive());
    wanted.services().forEach(spec -> staying.add(spec.nameOrEmpty()));
    List<ServiceSpec> leaving =
        kept.specs.stream()
            .filter(
                old -> !staying.contains(old.nameOrEmpty()) && wanted.removes(old.nameOrEmpty()))
            .filter(old -> kept.keeps(old) || Stopped.isByReset(old))
            .toList();
    Map<String, ServiceSpec> former = new HashMap<>(kept.former);
    for (ServiceSpec spec : wanted.services()) {
      if (stack.service(spec.nameOrEmpty()).isEmpty()) {
        leaving.stream()
            .filter(old -> isLike(old, spec))
            .forEach(old -> former.put(spec.nameOrEmpty(), old));
      }
    }
    return new KeptStops(kept.specs, kept.byHand, former);
  }

  private static boolean isLike(ServiceSpec old, ServiceSpec next) {
    return old.isJob() == next.isJob()
        && (DataUse.repository(old).equals(DataUse.repository(next))
            || !Collections.disjoint(data(old), data(next)));
  }

  private static List<String> data(ServiceSpec spec) {
    return DataUse.writes(Stopped.start(spec)).stream().map(DataHistory.Write::data).toList();
  }

  boolean keeps(ServiceSpec spec) {
    return byHand.contains(spec.nameOrEmpty()) || former.containsKey(spec.nameOrEmpty());
  }

  /** For a service that it keeps. */
  ServiceSpec stop(ServiceSpec spec) {
    ServiceSpec old = former.get(spec.nameOrEmpty());
    return old != null && Stopped.isByReset(old)
        ? Stopped.stopForReset(spec, Stopped.resetData(old))
        : Stopped.stop(spec);
  }

  /** Whether the job may be the migration of a stopped service. */
  boolean defers(ServiceSpec job) {
    if (!job.isJob() || Labels.policies(job).cron().isPresent()) {
      return false;
    }
    return DeferredJobs.owners(job, specs).stream().anyMatch(this::keeps);
  }
}
