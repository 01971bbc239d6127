package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.GenericResource.DiscreteResourceSpec;
import dev.waggle.model.spec.GenericResource.NamedResourceSpec;
import dev.waggle.model.spec.Resources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The unreserved resources of a node. They are negative if the node now has less than its tasks
 * reserve. Confined to one round.
 */
public final class FreeResources {
  private long nanoCpus;
  private long memoryBytes;
  private final SortedMap<String, SortedSet<String>> named = new TreeMap<>();
  private final SortedMap<String, Long> discrete = new TreeMap<>();

  private FreeResources(long nanoCpus, long memoryBytes) {
    this.nanoCpus = nanoCpus;
    this.memoryBytes = memoryBytes;
  }

  public static FreeResources of(Resources total) {
    FreeResources free = new FreeResources(total.nanoCpusOrZero(), total.memoryBytesOrZero());
    total.genericOrEmpty().forEach(free::add);
    return free;
  }

  private void add(GenericResource resource) {
    switch (resource) {
      case NamedResourceSpec r ->
          named.computeIfAbsent(r.resourceKind(), _ -> new TreeSet<>()).add(r.value().orElse(""));
      case DiscreteResourceSpec r ->
          discrete.merge(r.resourceKind(), r.value().orElse(0L), Long::sum);
    }
  }

  long nanoCpus() {
    return nanoCpus;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  public boolean hasCpuAndMemory(Resources wanted) {
    return wanted.nanoCpusOrZero() <= nanoCpus && wanted.memoryBytesOrZero() <= memoryBytes;
  }

  /** Whether enough CPU, memory and generic resources are free. */
  public boolean has(Resources wanted) {
    return hasCpuAndMemory(wanted)
        && wanted.genericOrEmpty().stream()
            .allMatch(resource -> amount(resource) <= available(resource.resourceKind()));
  }

  /** Describes each insufficient resource, with the requested and the free amount. */
  String shortage(Resources wanted) {
    List<String> lacking = new ArrayList<>();
    addShortage(lacking, "NanoCPUs", wanted.nanoCpusOrZero(), nanoCpus);
    addShortage(lacking, "MemoryBytes", wanted.memoryBytesOrZero(), memoryBytes);
    for (GenericResource resource : wanted.genericOrEmpty()) {
      String kind = resource.resourceKind();
      addShortage(lacking, kind, amount(resource), available(kind));
    }
    return String.join(", ", lacking);
  }

  private static void addShortage(
      List<String> shortages, String resourceName, long wanted, long available) {
    if (wanted > available) {
      shortages.add(resourceName + ": " + wanted + " reserved, " + available + " free");
    }
  }

  private long available(String kind) {
    SortedSet<String> names = named.get(kind);
    return names == null || names.isEmpty() ? discrete.getOrDefault(kind, 0L) : names.size();
  }

  /** Returns the reserved count. A reservation by name can never be satisfied. */
  private static long amount(GenericResource resource) {
    return resource instanceof DiscreteResourceSpec r ? r.value().orElse(0L) : Long.MAX_VALUE;
  }

  /** Whether the generic resources that a task was given are still there. */
  public boolean has(List<GenericResource> assigned) {
    return assigned.stream().allMatch(this::has);
  }

  private boolean has(GenericResource assigned) {
    if (assigned instanceof NamedResourceSpec r) {
      return Optional.ofNullable(named.get(r.resourceKind()))
          .filter(names -> names.contains(r.value().orElse("")))
          .isPresent();
    }
    return amount(assigned) <= discrete.getOrDefault(assigned.resourceKind(), 0L);
  }

  /** The generic resources that a task with these reservations would be given: lowest names. */
  List<GenericResource> choose(Resources wanted) {
    List<GenericResource> chosen = new ArrayList<>();
    for (GenericResource resource : wanted.genericOrEmpty()) {
      SortedSet<String> names = named.getOrDefault(resource.resourceKind(), new TreeSet<>());
      if (names.isEmpty()) {
        chosen.add(resource);
      } else {
        names.stream()
            .limit(amount(resource))
            .map(n -> new NamedResourceSpec(Optional.of(resource.resourceKind()), Optional.of(n)))
            .forEach(chosen::add);
      }
    }
    return chosen;
  }

  /** Subtracts a task's reservation and its assigned generic resources. */
  public void reserve(Resources reserved, List<GenericResource> assigned) {
    nanoCpus -= reserved.nanoCpusOrZero();
    memoryBytes -= reserved.memoryBytesOrZero();
    for (GenericResource resource : assigned) {
      switch (resource) {
        case NamedResourceSpec r ->
            named.getOrDefault(r.resourceKind(), new TreeSet<>()).remove(r.value().orElse(""));
        case DiscreteResourceSpec r ->
            discrete.merge(r.resourceKind(), -r.value().orElse(0L), Long::sum);
      }
    }
  }
}
