package dev.waggle.manager.core.reading.data;

import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.model.api.VolumeListing.Copy;
import dev.waggle.model.api.VolumeListing.Presence;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.protocol.data.DataReport.VolumeCopy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the local data of a swarm: builds the query for the nodes and evaluates the answers. */
public final class VolumeScan {
  private static final Comparator<Copy> BY_NAME =
      Comparator.comparing(Copy::name).thenComparing(row -> row.nodes().names().getFirst());
  private static final Comparator<Copy> BY_IMPORTANCE =
      Comparator.<Copy, Boolean>comparing(row -> row.advice().isEmpty())
          .thenComparing(row -> !row.pinned())
          .thenComparing(row -> row.services().total() == 0);

  private final ClusterState state;
  private final VolumePins pins;

  /** The data named by pins and specs, by key. */
  private final Map<String, LocalData> dataByKey = new TreeMap<>();

  private final Map<String, List<Service>> servicesByKey = new HashMap<>();

  public VolumeScan(ClusterState state) {
    this.state = state;
    pins = VolumePins.of(state);
    for (Node node : state.nodes()) {
      NodePins.knownKeys(node).forEach(key -> remember(NodePins.data(node, key)));
    }
    for (Service service : state.services()) {
      for (LocalData data : DataClaims.mounted(service.spec())) {
        if (!data.isBind() || pins.isPinned(data)) {
          remember(data);
          servicesByKey.computeIfAbsent(data.key(), _ -> new ArrayList<>()).add(service);
        }
      }
    }
  }

  /** A pin set by an operator does not record the path. */
  private void remember(LocalData data) {
    dataByKey.merge(data.key(), data, (first, next) -> first.path().isPresent() ? first : next);
  }

  /** Returns the nodes to query. */
  public List<Node> nodes() {
    return state.nodes().stream()
        .filter(node ->
            !NodeConditions.hasLeft(state, node.id()) || !Labels.pins(node.spec()).isEmpty())
        .toList();
  }

  public DataQuery query() {
    DataQuery named = DataSearch.queryFor(List.copyOf(dataByKey.values()));
    // A remote volume is reported only if queried by name. Otherwise it would appear gone.
    return new DataQuery(
        Stream.concat(Stream.of(""), named.volumes().stream()).toList(),
        named.paths(),
        List.of(),
        List.of());
  }

  public VolumeListing listing(Inventory inventory) {
    Map<String, Map<String, DataPlace>> places = new TreeMap<>();
    dataByKey.keySet().forEach(key -> places.put(key, new LinkedHashMap<>()));
    Set<LocalData> shared =
        paths()
            .filter(data -> DataCopies.of(state, inventory, data).shared())
            .collect(Collectors.toSet());
    Set<String> anonymous = new HashSet<>();
    List<String> silent = new ArrayList<>();
    for (Node node : nodes()) {
      DataReport report = inventory.reports().get(node.id());
      if (report == null) {
        silent.add(inventory.whySilent(node));
      } else {
        collect(places, node, report, shared);
        report.volumes().stream()
            .filter(VolumeCopy::anonymous)
            .forEach(one -> anonymous.add(one.name()));
      }
    }
    List<Copy> rows = new ArrayList<>();
    VolumeRows rowBuilder = new VolumeRows(state, pins, inventory);
    int unused = 0;
    for (var entry : places.entrySet()) {
      String key = entry.getKey();
      Collection<DataPlace> found = entry.getValue().values();
      if (anonymous.contains(key)
          && !dataByKey.containsKey(key)
          && found.stream().allMatch(DataPlace::isUnused)) {
        unused += found.size();
      } else {
        rows.addAll(rowBuilder.of(data(key), found, servicesOf(key)));
      }
    }
    List<Copy> shown =
        rows.stream().sorted(BY_IMPORTANCE).limit(VolumeListing.MAX_ROWS).sorted(BY_NAME).toList();
    return new VolumeListing(
        shown, rows.size() - shown.size(), unused, silent.stream().sorted().toList());
  }

  /** Adds to the places by key and storage, so that nodes with the same storage share a place. */
  private void collect(
      Map<String, Map<String, DataPlace>> places,
      Node node,
      DataReport report,
      Set<LocalData> shared) {
    Map<String, DataPlace> bySource = new HashMap<>();
    Map<String, DataPlace> byPath = new HashMap<>();
    for (VolumeCopy volume : report.volumes()) {
      if (data(volume.name()).path().isEmpty()) {
        bySource.put(volume.name(), place(places, volume.name(), report.storage(), volume.empty()));
      }
    }
    for (LocalData data : paths().toList()) {
      HostPath seen = DataCopies.lookUp(report, data);
      if (seen.content() != Content.MISSING && seen.content() != Content.UNKNOWN) {
        String storage = seen.network() || shared.contains(data) ? "shared" : seen.identity();
        DataPlace place = place(places, data.key(), storage, seen.content() == Content.EMPTY);
        bySource.put(data.source(), place);
        byPath.put(seen.path(), place);
      }
    }
    bySource.values().forEach(place -> place.nodes.add(node));
    for (DataUser user : report.containers()) {
      for (UsedMount mount : user.mounts()) {
        Optional.ofNullable(bySource.get(mount.source()))
            .ifPresent(place -> place.add(state, user, mount.writable()));
        byPath.entrySet().stream()
            .filter(path -> LocalData.overlap(path.getKey(), mount.source()))
            .forEach(path -> path.getValue().add(state, user, false));
      }
    }
  }

  private static DataPlace place(
      Map<String, Map<String, DataPlace>> places, String key, String storage, boolean empty) {
    return places
        .computeIfAbsent(key, _ -> new LinkedHashMap<>())
        .computeIfAbsent(storage, _ -> new DataPlace(empty ? Presence.EMPTY : Presence.PRESENT));
  }

  private Stream<LocalData> paths() {
    return dataByKey.values().stream().filter(data -> data.path().isPresent());
  }

  private LocalData data(String key) {
    return dataByKey.getOrDefault(key, LocalData.volume(key));
  }

  private List<Service> servicesOf(String key) {
    return Stream.concat(
            servicesByKey.getOrDefault(key, List.of()).stream(),
            AnonymousVolumes.serviceOf(key).flatMap(state::serviceNamed).stream())
        .toList();
  }
}
