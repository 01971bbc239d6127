package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The volumes and host paths that services pin to one node, even if no node is chosen yet. */
public final class DataClaims {
  /** The pinned data that one slot mounts. */
  private record Claim(Service service, List<LocalData> data) {}

  private final NavigableMap<String, List<Claim>> bySource = new TreeMap<>();

  /** The groups by the data from which they were reached. Many tasks may mount the same. */
  private final Map<List<LocalData>, DataGroup> groups = new HashMap<>();

  DataClaims(ClusterState state) {
    for (Service service : state.servicesWithPolicies()) {
      if (service.policies().pinned()) {
        slots(service.spec())
            .forEach(slot -> add(new Claim(service, of(service.spec(), service.policies(), slot))));
      }
    }
  }

  private void add(Claim claim) {
    claim
        .data()
        .forEach(
            data -> bySource.computeIfAbsent(data.source(), _ -> new ArrayList<>()).add(claim));
  }

  /** Returns the slot's mounts that these policies pin. */
  public static List<LocalData> of(ServiceSpec spec, Policies policies, long slot) {
    return mounted(spec, slot).stream()
        .filter(data -> policies.pinned() && policies.volumeRules().covers(data))
        .toList();
  }

  public static List<LocalData> mounted(ServiceSpec spec, long slot) {
    return LocalData.of(spec.nameOrEmpty(), spec.taskTemplateOrEmpty(), slot);
  }

  /** The data of all slots. */
  public static List<LocalData> mounted(ServiceSpec spec) {
    return slots(spec).flatMap(slot -> mounted(spec, slot).stream()).distinct().toList();
  }

  /** The data that each slot has for itself, without what the slots share. */
  private static List<LocalData> mountedByOneSlot(ServiceSpec spec) {
    List<LocalData> shared = mounted(spec, 1).stream().filter(mounted(spec, 2)::contains).toList();
    return mounted(spec).stream().filter(data -> !shared.contains(data)).toList();
  }

  /**
   * Returns the slots that mount distinct data. Usually that is only the first. A stop keeps them.
   */
  public static Stream<Long> slots(ServiceSpec spec) {
    long replicas = Stopped.replicas(spec);
    boolean sameMounts = replicas <= 1 || mounted(spec, 1).equals(mounted(spec, 2));
    return LongStream.rangeClosed(1, sameMounts ? 1 : Math.min(replicas, VolumePins.MAX_ON_A_NODE))
        .boxed();
  }

  /** Whether several replicas each have data of their own, as the members of a cluster do. */
  public static boolean isClustered(ServiceSpec spec) {
    return slots(spec).skip(1).findAny().isPresent();
  }

  /** Without the label, a volume for each slot may hold a shard that no other replica has. */
  public static boolean replicatesItself(ServiceSpec spec) {
    return Labels.maxUnavailable(spec).isPresent() && isClustered(spec);
  }

  /** Whether it is one member's data. The others have it, too, and newer than any backup. */
  public static boolean isOfMember(Collection<Service> services, LocalData data) {
    return services.stream()
        .map(Service::spec)
        .filter(DataClaims::replicatesItself)
        .flatMap(spec -> mountedByOneSlot(spec).stream())
        .anyMatch(own -> own.key().equals(data.key()));
  }

  boolean isEmpty() {
    return bySource.isEmpty();
  }

  boolean has(LocalData data) {
    return bySource.containsKey(data.source());
  }

  /** The data of one task, and all that is connected to it through pinned services. */
  public DataGroup groupOf(Optional<Service> service, List<LocalData> taskData) {
    DataGroup group = groups.computeIfAbsent(taskData, this::connectedTo);
    return service.map(group::with).orElse(group);
  }

  private DataGroup connectedTo(List<LocalData> taskData) {
    Map<String, LocalData> data = new LinkedHashMap<>();
    Map<String, Service> services = new TreeMap<>();
    Deque<LocalData> queue = new ArrayDeque<>(taskData);
    while (!queue.isEmpty()) {
      LocalData next = queue.remove();
      if (data.putIfAbsent(next.key(), next) == null) {
        for (Claim claim : overlapping(next.source())) {
          services.put(claim.service().name(), claim.service());
          queue.addAll(claim.data());
        }
      }
    }
    return new DataGroup(List.copyOf(data.values()), List.copyOf(services.values()));
  }

  /** Returns the claims on the source, on its parent directories and on its subdirectories. */
  private List<Claim> overlapping(String source) {
    List<Claim> found = new ArrayList<>();
    for (int end = source.length(); end > 0; end = source.lastIndexOf('/', end - 1)) {
      found.addAll(bySource.getOrDefault(source.substring(0, end), List.of()));
    }
    bySource
        .subMap(source + "/", source + "/" + Character.MAX_VALUE)
        .values()
        .forEach(found::addAll);
    return found;
  }
}
