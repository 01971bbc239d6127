package dev.waggle.agent.adapter.store;

import dev.waggle.agent.core.volume.CsiStorage;
import dev.waggle.json.ChecksummedJson;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.WholeFile;
import dev.waggle.protocol.volume.VolumeOrder.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** {@code <data>/agent/volumes.json}: the cluster volumes that this node may have mounted. */
public final class VolumeFile {
  private static final String NAME = "volumes.json";
  private final Path directory;

  /**
   * @param plugins saved so that the node's description keeps them across a restart
   */
  public record KeptVolumes(
      int format, List<Subject> volumes, List<CsiStorage.Plugin> plugins, List<CsiInfo> infos) {}

  public VolumeFile(Path data) {
    directory = data.resolve(AgentDirectory.NAME);
  }

  public KeptVolumes read() {
    return LocalTaskStore.read(directory.resolve(NAME), KeptVolumes.class)
        .orElse(new KeptVolumes(LocalTaskStore.FORMAT, List.of(), List.of(), List.of()));
  }

  public void write(List<Subject> volumes, List<CsiStorage.Plugin> plugins, List<CsiInfo> infos)
      throws IOException {
    WholeFile.replaceDurably(
        directory,
        Map.of(
            NAME,
            ChecksummedJson.toBytes(
                new KeptVolumes(LocalTaskStore.FORMAT, volumes, plugins, infos))));
  }
}
