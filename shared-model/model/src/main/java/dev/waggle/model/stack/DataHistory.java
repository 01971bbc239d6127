package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.policy.LocalData;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * The volumes and paths that a stack's good revisions have used.
 *
 * @param users the services of the last one, by name
 * @param left what each of them has stopped using, or has moved to another target
 * @param unused what only earlier ones used, the latest first
 * @param old the unused data that was left for other data
 */
public record DataHistory(
    Map<String, User> users,
    Map<String, List<String>> left,
    List<String> unused,
    List<String> old) {
  public static final DataHistory NONE = new DataHistory(Map.of(), Map.of(), List.of(), List.of());

  private static final int MAX_UNUSED = 200;

  /** A service uses the data that it writes, and that of the services which it depends on. */
  public record User(List<Write> writes, List<String> dependsOn) {
    public User {
      writes = Copies.of(writes);
      dependsOn = Copies.of(dependsOn);
    }
  }

  /** A writable mount, and the repository of its service's image. */
  public record Write(String data, String target, String repository) {
    private boolean hasDataOf(Write other) {
      return data.equals(other.data);
    }

    private boolean isSameMount(Write other) {
      return hasDataOf(other) && target.equals(other.target);
    }

    /** A major version may move its directory up or down, as PostgreSQL 18 does. */
    private boolean hasTargetOf(Write other) {
      return !hasDataOf(other) && LocalData.overlap(target, other.target);
    }

    private boolean isAlike(Write other) {
      return hasTargetOf(other) || repository.equals(other.repository);
    }
  }

  /** Data that takes the place of other data, for a service or for the stack, which has no name. */
  private record Swap(String service, String lost, String gained) {}

  public DataHistory {
    users = Copies.of(users);
    left = Copies.ofLists(left);
    unused = Copies.of(unused);
    old = Copies.of(old);
  }

  /**
   * Returns the old data that these services would use again. A move in several steps looks like a
   * removal. It shows only when the data returns in place of other.
   */
  public List<String> oldDataOf(Map<String, User> next) {
    Stream<String> swappedBack =
        swaps(next).stream()
            .filter(
                swap -> unused.contains(swap.gained) || leftBy(swap.service).contains(swap.gained))
            .map(Swap::gained);
    return Stream.concat(swappedBack, dataOf(next).stream().filter(old::contains))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns the history once a revision with these services is good. */
  public DataHistory after(Map<String, User> next) {
    List<String> used = dataOf(next);
    List<String> nowUnused =
        Stream.concat(dataOf(users).stream(), unused.stream())
            .filter(data -> !used.contains(data))
            .limit(MAX_UNUSED)
            .toList();
    Map<String, List<String>> nowLeft = new TreeMap<>();
    for (String name : next.keySet()) {
      Stream<Write> ended =
          Stream.concat(
              without(usedBy(users, name), usedBy(next, name), Write::hasDataOf),
              without(own(users, name), own(next, name), Write::isSameMount));
      nowLeft.put(
          name,
          Stream.concat(ended.map(Write::data), leftBy(name).stream())
              .distinct()
              .limit(MAX_UNUSED)
              .toList());
    }
    nowLeft.values().removeIf(List::isEmpty);
    Set<String> replaced = new HashSet<>(old);
    swaps(next).forEach(swap -> replaced.add(swap.lost));
    return new DataHistory(
        next, nowLeft, nowUnused, nowUnused.stream().filter(replaced::contains).toList());
  }

  public static List<String> dataOf(Map<String, User> users) {
    return all(users).stream().map(Write::data).distinct().toList();
  }

  private List<String> leftBy(String service) {
    return left.getOrDefault(service, List.of());
  }

  /** Without {@code depends_on}, only their likeness tells a move from two unrelated services. */
  private List<Swap> swaps(Map<String, User> next) {
    Set<Write> ofApplications = new HashSet<>();
    for (String name : users.keySet()) {
      if (isApplication(users, name)
          && isApplication(next, name)
          && dependencies(users, name).equals(dependencies(next, name))) {
        ofApplications.addAll(own(users, name));
        ofApplications.addAll(own(next, name));
      }
    }
    BiPredicate<Write, Write> mayReplace =
        (a, b) -> a.hasTargetOf(b) || !(ofApplications.contains(a) || ofApplications.contains(b));
    List<Swap> swaps =
        new ArrayList<>(
            swaps("", all(users), all(next), Write::hasDataOf, mayReplace.and(Write::isAlike)));
    for (String name : users.keySet()) {
      swaps.addAll(
          swaps(name, usedBy(users, name), usedBy(next, name), Write::hasDataOf, mayReplace));
      swaps.addAll(
          swaps(name, own(users, name), own(next, name), Write::isSameMount, Write::hasTargetOf));
    }
    return swaps;
  }

  /**
   * Whether the service uses the data of others, and none uses its own. While it keeps its
   * dependencies, its mounts are caches, uploads and the like, which only their targets relate.
   */
  private static boolean isApplication(Map<String, User> users, String service) {
    return usedBy(users, service).size() > own(users, service).size()
        && users.values().stream().noneMatch(user -> user.dependsOn.contains(service));
  }

  private static Set<String> dependencies(Map<String, User> users, String service) {
    return users.containsKey(service) ? Set.copyOf(users.get(service).dependsOn) : Set.of();
  }

  private static List<Swap> swaps(
      String service,
      List<Write> from,
      List<Write> to,
      BiPredicate<Write, Write> stays,
      BiPredicate<Write, Write> replaces) {
    List<Write> gained = without(to, from, stays).toList();
    return without(from, to, stays)
        .flatMap(lost ->
            gained.stream()
                .filter(one -> replaces.test(one, lost))
                .map(one -> new Swap(service, lost.data, one.data)))
        .toList();
  }

  private static List<Write> all(Map<String, User> users) {
    return users.values().stream().flatMap(user -> user.writes.stream()).toList();
  }

  private static List<Write> own(Map<String, User> users, String service) {
    return users.containsKey(service) ? users.get(service).writes : List.of();
  }

  private static List<Write> usedBy(Map<String, User> users, String service) {
    List<Write> writes = new ArrayList<>();
    Set<String> seen = new HashSet<>(Set.of(service));
    for (Deque<String> queue = new ArrayDeque<>(seen); !queue.isEmpty(); ) {
      User user = users.get(queue.remove());
      if (user != null) {
        writes.addAll(user.writes);
        user.dependsOn.stream().filter(seen::add).forEach(queue::add);
      }
    }
    return writes;
  }

  private static Stream<Write> without(
      List<Write> all, List<Write> others, BiPredicate<Write, Write> isSame) {
    return all.stream().filter(one -> others.stream().noneMatch(other -> isSame.test(one, other)));
  }
}
