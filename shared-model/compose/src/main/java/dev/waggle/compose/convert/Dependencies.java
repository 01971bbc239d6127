package dev.waggle.compose.convert;

import dev.waggle.compose.keys.Section;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Policies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts {@code depends_on} and {@code links} to the label that sets the start order. */
final class Dependencies {
  private final Conversion stack;
  private final Map<String, Value> services;

  /** They count, so that {@code --only} gives a service the spec that a whole deploy does. */
  private final Map<String, Value> leftOut = new HashMap<>();

  private final Map<String, Set<String>> dependsOn = new TreeMap<>();
  private final Set<String> jobs = new HashSet<>();

  Dependencies(Conversion stack, Links links) {
    this.stack = stack;
    services = stack.root.get("services").entries();
    ValueReader quiet = stack.quietReader();
    stack
        .project
        .leftOut()
        .forEach(node -> leftOut.put(node.name(), quiet.read(node, Section.SERVICE)));
    leftOut.values().forEach(service -> addJobs(service.get("depends_on")));
    services.values().forEach(service -> addJobs(service.get("depends_on")));
    services.forEach((key, service) -> dependsOn.put(key, read(service.get("depends_on"))));
    refuseCycle();
    links.all().forEach(this::addLink);
  }

  boolean mustComplete(String key) {
    return jobs.contains(key);
  }

  /** Adds the service's dependencies to the label, keeping names that the file put there. */
  void addLabel(String key, Map<String, String> labels) {
    String label = Label.DEPENDS_ON.key();
    Set<String> names = new TreeSet<>(dependsOn.getOrDefault(key, Set.of()));
    List.of(labels.getOrDefault(label, "").split("[,\\s]+")).forEach(names::remove);
    if (!names.isEmpty()) {
      labels.merge(label, String.join(",", names), (own, added) -> own + "," + added);
    }
  }

  private void addJobs(Value all) {
    all.entries()
        .forEach((name, use) -> {
          if (use.get("condition").is("service_completed_successfully")) {
            jobs.add(name);
          }
        });
  }

  private Set<String> read(Value all) {
    Set<String> names = new TreeSet<>();
    // Docker drops the short form, and refuses the long one.
    if (stack.isDocker()
        && all.entries().values().stream().allMatch(one -> one.entries().isEmpty())) {
      all.entries().keySet().forEach(_ -> stack.warning(all, ValueReader.DROPPED));
      return names;
    }
    for (var entry : all.entries().entrySet()) {
      Value use = entry.getValue();
      Value target =
          services.getOrDefault(
              entry.getKey(), use.get("required").is(false) ? null : leftOut.get(entry.getKey()));
      if (target != null && isStopped(target)) {
        stack.warnNoEffect(
            use, "while that service has 0 replicas: remove it, or give that service one");
      } else if (use.get("condition").is("service_started") && use.get("required").is(false)) {
        stack.info(use, "is not waited for, because it is neither required nor has to be healthy");
      } else if (target != null) {
        names.add(entry.getKey());
      } else if (use.get("required").is(false)) {
        stack.info(use, "is not waited for, because the stack has no such service");
      } else {
        stack.error(use, "is no service of the stack: correct the name, or turn its profile on");
      }
      if (use.get("restart").is(true)) {
        stack.warnNoEffect(use.get("restart"), "in a swarm: let the service reconnect by itself");
      }
      if (use.get("required").is(false) && names.contains(entry.getKey())) {
        stack.warnNoEffect(
            use.get("required"),
            "while the stack has that service: it is waited for. To start without it, set condition: service_started");
      }
    }
    return names;
  }

  private static boolean isStopped(Value service) {
    return service.get("deploy.replicas").or(service.get("scale")).is(0L);
  }

  /** An entry of {@code depends_on} wins over a link. */
  private void addLink(Links.Link link) {
    Value from = Objects.requireNonNull(services.get(link.from()));
    if (from.get("depends_on").entries().containsKey(link.target())
        || isStopped(Objects.requireNonNull(services.get(link.target())))) {
      return;
    }
    if (awaited(link.from()).size() >= Policies.MAX_DEPENDENCIES) {
      stack.info(link.at(), "gives no start order, because the service waits for too many already");
    } else if (leadsTo(link.target(), link.from(), new HashSet<>())) {
      stack.info(link.at(), "gives no start order, because the services would wait for each other");
    } else {
      dependsOn.computeIfAbsent(link.from(), _ -> new TreeSet<>()).add(link.target());
    }
  }

  private boolean leadsTo(String from, String to, Set<String> seen) {
    return from.equals(to)
        || (services.containsKey(from)
            && seen.add(from)
            && awaited(from).stream().anyMatch(next -> leadsTo(next, to, seen)));
  }

  /** Returns a service's dependencies so far, with those that the file put into the label. */
  private Set<String> awaited(String key) {
    Set<String> names = new HashSet<>(dependsOn.getOrDefault(key, Set.of()));
    String written =
        stack
            .labels(Objects.requireNonNull(services.get(key)).get("deploy"))
            .getOrDefault(Label.DEPENDS_ON.key(), "");
    names.addAll(List.of(written.replace("/" + stack.scoped(""), "").split("[,\\s]+")));
    names.remove("");
    return names;
  }

  private void refuseCycle() {
    Set<String> seen = new HashSet<>();
    for (String key : services.keySet()) {
      visit(key, new ArrayList<>(), seen);
    }
  }

  /** Searches depth-first for a cycle. The limit on services bounds the recursion. */
  private void visit(String key, List<String> path, Set<String> seen) {
    Value service = services.get(key);
    if (service != null && path.contains(key)) {
      String cycle = String.join(", ", path.subList(path.indexOf(key), path.size()));
      stack.error(service.get("depends_on"), "is a circle of " + cycle + ": remove a dependency");
    } else if (seen.add(key)) {
      path.add(key);
      dependsOn.getOrDefault(key, Set.of()).forEach(next -> visit(next, path, seen));
      path.remove(key);
    }
  }
}
