package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Printable;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.protocol.data.DataReport.VolumeCopy;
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

  /** Returns the report; empty if it is malformed or does not answer the whole query. */
  static Optional<DataReport> read(byte[] json, DataQuery query) {
    try {
      return Optional.of(EngineJson.log().fromJson(json, DataReport.class))
          .filter(reported -> !reported.storage().isEmpty())
          .filter(reported -> each(reported.paths(), HostPath::path).equals(query.paths()))
          .map(reported -> sanitized(reported, query));
    } catch (RuntimeException malformed) {
      return Optional.empty();
    }
  }

  private static DataReport sanitized(DataReport reported, DataQuery query) {
    Map<String, List<String>> images = new TreeMap<>(reported.imageVolumes());
    images.keySet().retainAll(Set.copyOf(query.images()));
    images.replaceAll((image, targets) -> each(targets, DataReports::text));
    return new DataReport(
        text(reported.storage()),
        each(reported.volumes(), it -> new VolumeCopy(text(it.name()), it.empty(), it.anonymous())),
        each(reported.paths(), DataReports::sanitized),
        each(reported.containers(), DataReports::sanitized),
        images,
        each(reported.remoteVolumes(), DataReports::text));
  }

  private static HostPath sanitized(HostPath reported) {
    return new HostPath(
        reported.path(),
        Objects.requireNonNull(reported.content()),
        text(reported.anchor()),
        text(reported.identity()),
        reported.network());
  }

  private static DataUser sanitized(DataUser reported) {
    return new DataUser(
        text(reported.name()),
        reported.running(),
        text(reported.task()),
        text(reported.project()),
        text(reported.service()),
        each(reported.mounts(), DataReports::sanitized));
  }

  private static UsedMount sanitized(UsedMount reported) {
    return new UsedMount(
        text(reported.source()),
        text(reported.target()),
        reported.writable(),
        reported.anonymous());
  }

  private static String text(String reported) {
    return Printable.line(Printable.cut(reported, MAX_TEXT));
  }

  private static <T, R> List<R> each(List<T> all, Function<T, R> change) {
    return all.stream().map(change).toList();
  }
}
