package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.reading.forecast.Outage.Affected;
import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.LocalData;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads from a simulated loss of nodes which sites and services stop, and why. */
public final class OutageAnalysis {
  private static final String DATA =
      "A volume is on one machine only. Its uploads, SQLite file or database wait for that machine, and are as safe as their last backup. See guides/failover.md in the manual.";
  private static final String DNS =
      "Waggle does not know your DNS. A name that points only at the dead machine needs a load balancer or the recipe waggle:address.";

  /** The worst first. */
  private enum Fate {
    STOPS,
    PAUSES,
    CONTINUES
  }

  private record Finding(Fate fate, String why) {
    Affected of(String name) {
      String verb = fate.name().toLowerCase(Locale.ROOT);
      return new Affected(name, verb, Texts.sentence(name + " " + verb + ": " + why));
    }
  }

  private final ForecastTrace trace;
  private final ClusterState state;
  private final ManagersLeft managers;
  private final VolumePins pins;
  private final Map<String, Finding> findings = new TreeMap<>();
  private final List<String> leaveData = new ArrayList<>();
  private boolean strandsData;

  private OutageAnalysis(ForecastTrace trace, ManagersLeft managers) {
    this.trace = trace;
    this.state = trace.initial();
    this.managers = managers;
    this.pins = VolumePins.of(state);
  }

  public static Outage of(WhatIf.Nodes nodes, ForecastTrace trace, ManagersLeft managers) {
    OutageAnalysis dataScan = new OutageAnalysis(trace, managers);
    trace.services().stream().filter(one -> !one.service().spec().isJob()).forEach(dataScan::judge);
    dataScan.followDependencies();
    List<Map.Entry<String, Finding>> all =
        Stream.concat(dataScan.sites(), dataScan.findings.entrySet().stream())
            .sorted(Map.Entry.comparingByValue(Comparator.comparing(Finding::fate)))
            .toList();
    boolean isPast =
        nodes.lost().stream().allMatch(n -> NodeConditions.isLost(dataScan.state, n.id()));
    return new Outage(
        nodes.title() + (isPast ? " (Down already)" : ""),
        managers,
        all.stream().limit(Plan.MAX_ROWS).map(row -> row.getValue().of(row.getKey())).toList(),
        all.size(),
        dataScan.leaveData.stream().sorted().limit(Plan.MAX_ROWS).toList(),
        dataScan.notes());
  }

  private void judge(ServiceTrace after) {
    Service service = after.service();
    List<Task> lost =
        state
            .streamTasksOf(service.id())
            .filter(task -> ServiceTrace.isRunning(state, task))
            .filter(task -> task.nodeId().filter(this::dies).isPresent())
            .toList();
    if (!lost.isEmpty()) {
      finding(after, lost).ifPresent(found -> findings.put(service.name(), found));
    }
    boolean moves = after.running().size() > after.initialNodes().size() - lost.size();
    if (moves && !service.dataPolicy().ignoresPins() && lost.stream().anyMatch(this::isLoose)) {
      leaveData.add(service.name());
    }
  }

  /** Whether it writes local data, and no pin keeps it there. */
  private boolean isLoose(Task task) {
    return pins.pinnedData(task).isEmpty()
        && new TaskData(state, task).mounted().stream().anyMatch(LocalData::writable);
  }

  private boolean dies(NodeId node) {
    return NodeConditions.isLost(trace.latest(), node);
  }

  /** Its member may have ended already, so a drain does not count on it either. */
  private boolean isSuspect(NodeId node) {
    return state.nodes().get(node).filter(NodeConditions::isSuspect).isPresent();
  }

  private Optional<Finding> finding(ServiceTrace after, List<Task> lost) {
    Service service = after.service();
    int before = after.initialNodes().size();
    int left = after.running().size();
    Optional<String> pin = lost.stream().flatMap(this::pinsOf).findFirst();
    if (pin.isPresent() && DataClaims.isClustered(service.spec())) {
      strandsData |= !DataClaims.replicatesItself(service.spec());
      int suspect = (int) after.running().stream().filter(this::isSuspect).count();
      return Optional.of(ofCluster(service, before - suspect, left - suspect));
    }
    boolean hasData =
        lost.stream()
            .flatMap(task -> new TaskData(state, task).mounted().stream())
            .anyMatch(LocalData::writable);
    strandsData |= hasData || pin.isPresent();
    String why = pin.orElseGet(() -> obstacle(service));
    // Viewers may not learn the name of data that is not pinned.
    String data = hasData ? ", without the data on the dead machine" : "";
    if (left == 0) {
      return Optional.of(new Finding(Fate.STOPS, why));
    }
    if (lost.size() == before) {
      String fewer =
          left < before ? "; only %s of %s, because %s".formatted(left, before, why) : "";
      return Optional.of(new Finding(Fate.PAUSES, "it starts on another node" + data + fewer));
    }
    if (left < before && !TaskSlot.isGlobal(service)) {
      String fewer = "with %s of %s replicas%s, because %s".formatted(left, before, data, why);
      return Optional.of(new Finding(Fate.CONTINUES, fewer));
    }
    return hasData
        ? Optional.of(new Finding(Fate.CONTINUES, "on other nodes" + data))
        : Optional.empty();
  }

  private Stream<String> pinsOf(Task task) {
    return pins.pinnedData(task).stream()
        .flatMap(data ->
            pins.holder(data).filter(node -> dies(node.id())).stream()
                .map(node -> data.kindAndName() + " is pinned to " + Texts.name(node)));
  }

  /** Waggle cannot see what the members need, so it assumes a majority. */
  private static Finding ofCluster(Service service, int before, int left) {
    long members = service.spec().replicas();
    String count = Words.of(left, members, "member", "is", "are") + " left";
    if (before < members) {
      count += " (" + (members - before) + " unavailable already)";
    }
    String cost =
        DataClaims.replicatesItself(service.spec())
            ? ". Its clients may have to wait for a failover"
            : ", without the data on the dead machine";
    return 2L * left > members
        ? new Finding(Fate.CONTINUES, count + cost)
        : new Finding(Fate.STOPS, count + ", which is no majority");
  }

  /** Says why a task without pinned data is not replaced. */
  private String obstacle(Service service) {
    if (TaskSlot.isGlobal(service)) {
      return "no other node runs this global service";
    }
    if (!managers.quorum()) {
      return managers.total() == 1
          ? "no manager is left to move its task"
          : "no task is moved without a quorum";
    }
    return trace.latest().unassignedTasksOf(service.id()).stream()
        .filter(ServiceTrace::isPending)
        .flatMap(task -> Texts.error(trace.latest(), task).stream())
        .findFirst()
        .orElse(
            trace.ending() == ForecastTrace.Ending.SETTLED
                ? "its restart policy starts no new task"
                : "the forecast ended before its task had a node");
  }

  /**
   * Passes stops and pauses on to the services that depend on them. It looks through a job: what
   * waits for a migration also uses the migration's database.
   */
  private void followDependencies() {
    Map<String, List<Service>> dependents = new HashMap<>();
    for (Service service : state.servicesWithPolicies()) {
      for (String name : service.policies().dependsOn()) {
        dependents.computeIfAbsent(name, _ -> new ArrayList<>()).add(service);
      }
    }
    Set<String> seen = new HashSet<>();
    for (Fate fate : List.of(Fate.STOPS, Fate.PAUSES)) {
      List<String> causes =
          findings.keySet().stream().filter(name -> fateOf(name) == fate).toList();
      seen.addAll(causes);
      for (String cause : causes) {
        Deque<Service> next = new ArrayDeque<>(dependents.getOrDefault(cause, List.of()));
        for (Service one = next.poll(); one != null; one = next.poll()) {
          if (seen.add(one.name())) {
            next.addAll(dependents.getOrDefault(one.name(), List.of()));
            if (serves(one)) {
              findings.put(one.name(), new Finding(fate, "it depends on " + cause));
            }
          }
        }
      }
    }
  }

  private Fate fateOf(String service) {
    return Optional.ofNullable(findings.get(service)).map(Finding::fate).orElse(Fate.CONTINUES);
  }

  private boolean serves(Service service) {
    return !service.spec().isJob()
        && state.streamTasksOf(service.id()).anyMatch(task -> ServiceTrace.isRunning(state, task));
  }

  private Stream<Map.Entry<String, Finding>> sites() {
    Map<String, Finding> sites = new TreeMap<>();
    RecipeProxy proxy = RecipeProxy.of(state).orElse(null);
    if (proxy == null) {
      return Stream.empty();
    }
    for (Service service : state.services()) {
      String proxyName = proxy.service().name();
      String cause =
          fateOf(proxyName).compareTo(fateOf(service.name())) < 0 ? proxyName : service.name();
      if (fateOf(cause) != Fate.CONTINUES && serves(service)) {
        Finding finding = new Finding(fateOf(cause), "it is served by " + cause);
        proxy.sitesOf(service).forEach(site -> sites.putIfAbsent(site.url(), finding));
      }
    }
    return sites.entrySet().stream();
  }

  private List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (trace.ending() != ForecastTrace.Ending.SETTLED) {
      notes.add("The forecast reached its limit, so a service may fare better or worse.");
    }
    if (strandsData) {
      notes.add(DATA);
    }
    if (state.services().stream().anyMatch(one -> !one.endpoint().portsOrEmpty().isEmpty())) {
      notes.add(DNS);
    }
    return notes;
  }
}
