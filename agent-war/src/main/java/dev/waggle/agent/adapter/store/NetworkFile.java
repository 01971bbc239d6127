package dev.waggle.agent.adapter.store;

import dev.waggle.agent.core.network.Site;
import dev.waggle.json.SummedJson;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.AgentDirectory;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * {@code <data>/agent/network.json}: the last network table, which holds while no manager answers,
 * also through a restart. Confined to one thread; nothing here fails.
 */
public final class NetworkFile {
  private static final Logger LOG = System.getLogger(NetworkFile.class.getName());
  private static final String NAME = AgentDirectory.NETWORKS;
  private static final String KEY_OWNER = "tunnel.owner";

  private final Path directory;
  private boolean failing;

  /** The table as its file has it. */
  record KeptSite(int format, Site site) {}

  /**
   * @param data the node's data directory
   */
  public NetworkFile(Path data) {
    directory = data.resolve(AgentDirectory.NAME);
  }

  /** Where the private key of the node's tunnel is kept. */
  public Path tunnelKey() {
    return directory.resolve("tunnel.key");
  }

  /** Empty if there is none, or it is damaged. */
  public Optional<Site> read() {
    return LocalTaskStore.read(directory.resolve(NAME), KeptSite.class).map(KeptSite::site);
  }

  /** Whether it is kept. If not, none is: an old one would undo what the kernel holds. */
  public boolean write(Site site) {
    try {
      DurableFiles.write(
          directory, Map.of(NAME, SummedJson.toBytes(new KeptSite(LocalTaskStore.FORMAT, site))));
      failing = false;
    } catch (IOException e) {
      LOG.log(
          failing ? Level.DEBUG : Level.WARNING,
          "cannot save the network configuration: {0}",
          e.toString());
      failing = true;
      delete(directory.resolve(NAME));
    }
    return !failing;
  }

  /** Deletes the table, if there is one. */
  public void forgetTable() {
    delete(directory.resolve(NAME));
  }

  /** The node whose key is on disk; empty if an older version has created it. */
  public Optional<NodeId> keyOwner() {
    try {
      return Optional.of(Files.readString(directory.resolve(KEY_OWNER)))
          .filter(Ids::isWellFormed)
          .map(NodeId::new);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Notes whose key is on disk. */
  public void keyBelongsTo(NodeId node) {
    try {
      DurableFiles.write(
          directory, Map.of(KEY_OWNER, node.value().getBytes(StandardCharsets.UTF_8)));
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot save the owner of the tunnel key: {0}", e.toString());
    }
  }

  /** Deletes the key, if there is one. */
  public void forgetKey() {
    delete(tunnelKey());
    delete(directory.resolve(KEY_OWNER));
  }

  private static void delete(Path file) {
    try {
      DurableFiles.delete(file);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot delete {0}: {1}", file, e.toString());
    }
  }
}
