package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.node.LeftData;
import dev.waggle.node.NodeProof;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.protocol.data.DataReport.VolumeCopy;
import dev.waggle.protocol.data.FormerNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Parses a node's data report. Strips control characters, because the text reaches terminals. */
final class DataReports {
  /** The kernel's limit on the length of a path. */
  private static final int MAX_TEXT = 4096;

  private DataReports() {}

  /**
   * Returns the report; empty if it is malformed or does not answer the whole query.
   *
   * @param state has the certificates of former nodes. Without it, none is proven
   */
  static Optional<DataReport> read(byte[] json, DataQuery query, Optional<ClusterState> state) {
    try {
      return Optional.of(EngineJson.log().fromJson(json, DataReport.class))
          .filter(raw -> !raw.storage().isEmpty())
          .filter(raw -> mapAll(raw.paths(), HostPath::path).equals(query.paths()))
          .map(raw -> verified(sanitized(raw, query), state));
    } catch (RuntimeException _) {
      return Optional.empty();
    }
  }

  /** Drops unproven claims, or any worker could get a pin and its secrets by naming a node. */
  private static DataReport verified(DataReport report, Optional<ClusterState> state) {
    return report.withFormerNodes(
        report.formerNodes().stream()
            .filter(former -> state.isPresent() && isProven(state.get(), former))
            .toList());
  }

  private static boolean isProven(ClusterState state, FormerNode former) {
    String certificates =
        state
            .nodes()
            .get(former.id())
            .flatMap(node -> node.bookkeeping().certificatePem())
            .or(() -> LostData.of(state, former.id()).map(LeftData::certificatePem))
            .orElse("");
    return former.proofs().stream()
        .anyMatch(proof -> NodeProof.holds(proof, former.id(), certificates));
  }

  private static DataReport sanitized(DataReport raw, DataQuery query) {
    Map<String, List<String>> images = new TreeMap<>(raw.imageVolumes());
    images.keySet().retainAll(Set.copyOf(query.images()));
    images.replaceAll((_, targets) -> mapAll(targets, DataReports::text));
    return new DataReport(
        text(raw.storage()),
        mapAll(raw.volumes(), it -> new VolumeCopy(text(it.name()), it.empty(), it.anonymous())),
        mapAll(raw.paths(), DataReports::sanitized),
        mapAll(raw.containers(), DataReports::sanitized),
        images,
        mapAll(raw.remoteVolumes(), DataReports::text),
        Map.copyOf(raw.imagesFromRegistry()),
        raw.formerNodes().stream().limit(FormerNode.MAX).map(DataReports::sanitized).toList(),
        Map.copyOf(raw.digests()),
        raw.oldCopies().map(List::copyOf),
        Map.copyOf(raw.sizes()),
        Map.copyOf(raw.created()),
        raw.written().map(TreeMap::new).map(DataReports::sanitized),
        raw.settings().map(Map::copyOf));
  }

  private static Map<String, List<String>> sanitized(TreeMap<String, List<String>> files) {
    files.replaceAll((_, paths) -> mapAll(paths, DataReports::text));
    return files;
  }

  /** Its texts are only compared, never shown. */
  private static FormerNode sanitized(FormerNode raw) {
    return new FormerNode(
        Objects.requireNonNull(raw.id()),
        List.copyOf(raw.proofs().stream().limit(FormerNode.MAX).toList()),
        Objects.requireNonNull(raw.servedUntil()),
        List.copyOf(raw.data()),
        List.copyOf(raw.oldCopies()));
  }

  private static HostPath sanitized(HostPath raw) {
    return new HostPath(
        raw.path(),
        Objects.requireNonNull(raw.content()),
        text(raw.anchor()),
        text(raw.identity()),
        raw.network());
  }

  private static DataUser sanitized(DataUser raw) {
    return new DataUser(
        text(raw.name()),
        raw.running(),
        text(raw.task()),
        text(raw.project()),
        text(raw.service()),
        mapAll(raw.mounts(), DataReports::sanitized),
        raw.directory().map(DataReports::text));
  }

  private static UsedMount sanitized(UsedMount raw) {
    return new UsedMount(text(raw.source()), text(raw.target()), raw.writable(), raw.anonymous());
  }

  private static String text(String raw) {
    return Printable.line(Printable.cut(raw, MAX_TEXT));
  }

  private static <T, R> List<R> mapAll(List<T> items, Function<T, R> mapper) {
    return items.stream().map(mapper).toList();
  }
}
