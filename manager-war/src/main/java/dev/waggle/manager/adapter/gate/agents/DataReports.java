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
  /** The kernel's limit of a path. */
  private static final int MAX_TEXT = 4096;

  private DataReports() {}

  /** Returns the report; empty if it is malformed or does not answer the whole query. */
  static Optional<DataReport> read(byte[] json, DataQuery query) {
    try {
      return Optional.of(EngineJson.log().fromJson(json, DataReport.class))
          .filter(said -> !said.storage().isEmpty())
          .filter(said -> each(said.paths(), HostPath::path).equals(query.paths()))
          .map(said -> plain(said, query));
    } catch (RuntimeException malformed) {
      return Optional.empty();
    }
  }

  private static DataReport plain(DataReport said, DataQuery query) {
    Map<String, List<String>> images = new TreeMap<>(said.imageVolumes());
    images.keySet().retainAll(Set.copyOf(query.images()));
    images.replaceAll((image, targets) -> each(targets, DataReports::text));
    return new DataReport(
        text(said.storage()),
        each(said.volumes(), it -> new VolumeCopy(text(it.name()), it.empty(), it.anonymous())),
        each(said.paths(), DataReports::plain),
        each(said.containers(), DataReports::plain),
        images,
        each(said.remoteVolumes(), DataReports::text));
  }

  private static HostPath plain(HostPath said) {
    return new HostPath(
        said.path(),
        Objects.requireNonNull(said.content()),
        text(said.anchor()),
        text(said.identity()),
        said.network());
  }

  private static DataUser plain(DataUser said) {
    return new DataUser(
        text(said.name()),
        said.running(),
        text(said.task()),
        text(said.project()),
        text(said.service()),
        each(said.mounts(), DataReports::plain));
  }

  private static UsedMount plain(UsedMount said) {
    return new UsedMount(
        text(said.source()), text(said.target()), said.writable(), said.anonymous());
  }

  private static String text(String said) {
    return Printable.line(Printable.cut(said, MAX_TEXT));
  }

  private static <T, R> List<R> each(List<T> all, Function<T, R> change) {
    return all.stream().map(change).toList();
  }
}
