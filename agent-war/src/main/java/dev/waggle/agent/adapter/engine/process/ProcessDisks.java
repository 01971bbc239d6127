package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.host.DataSizes;
import dev.waggle.agent.adapter.engine.host.DiskReads;
import dev.waggle.agent.adapter.engine.host.HostFacts;
import dev.waggle.agent.adapter.engine.host.HostPaths;
import dev.waggle.agent.adapter.engine.host.OwnUser;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reports the local data of a node without an engine, which has host paths but no volumes. */
public final class ProcessDisks {
  private final DiskReads reads = new DiskReads();
  private final DataSizes usage = new DataSizes();

  public DataReport report(DataQuery query) {
    HostPaths files = HostPaths.ofThisProcess();
    return new DataReport(
        HostPaths.storageId(HostFacts.hostname()),
        List.of(),
        query.paths().stream().map(path -> reads.read(path, files::inspect)).toList(),
        List.of(),
        Map.of(),
        List.of(),
        Map.of(),
        List.of(),
        reads.digests(files, query.files()),
        Optional.of(List.of()),
        query.sizes() && OwnUser.isRoot()
            ? usage.of(
                query.paths().stream()
                    .collect(Collectors.toMap(path -> path, path -> path, (one, _) -> one)))
            : Map.of(),
        Map.of(),
        Optional.empty(),
        Optional.empty());
  }
}
