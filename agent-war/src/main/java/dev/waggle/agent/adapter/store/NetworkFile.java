package dev.waggle.agent.adapter.store;

import dev.waggle.agent.core.network.CollectionDiff;
import dev.waggle.agent.core.network.Site;
import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.json.SummedJson;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Network;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.FileStamp;
import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * {@code <data>/agent/network.json}: the last network table, which holds while no manager answers,
 * also through a restart. A large table is not written for each change: a second file has the rows
 * that differ from it. Confined to one thread; nothing here fails.
 */
public final class NetworkFile {
  private static final Logger LOG = System.getLogger(NetworkFile.class.getName());
  private static final String NAME = AgentDirectory.NETWORKS;
  private static final String KEY_OWNER = "tunnel.owner";
  private static final String CHANGES = AgentDirectory.NETWORK_CHANGES;

  /** A table of so many rows is written whole, and so is one that differs by an eighth. */
  private static final int FEW_ROWS = 500;

  private static final int SHARE = 8;

  private final Path directory;
  private boolean failing;
  private Optional<Whole> whole = Optional.empty();

  /**
   * The table that this process has written whole.
   *
   * @param stamp of the file, which somebody may have deleted or changed since
   */
  private record Whole(Site site, long sum, String stamp) {}

  /**
   * The rows that differ from a table.
   *
   * @param base the checksum of that table's file; they count for no other
   */
  record KeptChanges(int format, long base, NetworkTable put, List<String> removed) {}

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
    Optional<Site> site =
        LocalTaskStore.read(directory.resolve(NAME), KeptSite.class).map(KeptSite::site);
    if (site.isEmpty() || !Files.exists(directory.resolve(CHANGES))) {
      return site;
    }
    Optional<KeptChanges> changes =
        LocalTaskStore.read(directory.resolve(CHANGES), KeptChanges.class);
    if (changes.isEmpty()) {
      delete(directory.resolve(NAME)); // it is old, and the next start would not know
      return Optional.empty();
    }
    try {
      return changes.get().base() == sum(Files.readAllBytes(directory.resolve(NAME)))
          ? site.map(
              old -> old.with(old.table().changed(changes.get().put(), changes.get().removed())))
          : site;
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Whether it is kept. If not, none is: an old one would undo what the kernel holds. */
  public boolean write(Site site) {
    try {
      Optional<KeptChanges> changes =
          whole.filter(this::isUntouched).flatMap(kept -> changes(kept, site));
      if (changes.isPresent()) {
        WholeFile.replaceDurably(directory, Map.of(CHANGES, SummedJson.toBytes(changes.get())));
      } else {
        whole = Optional.empty();
        byte[] all = SummedJson.toBytes(new KeptSite(LocalTaskStore.FORMAT, site));
        WholeFile.replaceDurably(directory, Map.of(NAME, all));
        DurableFiles.delete(directory.resolve(CHANGES));
        whole = Optional.of(new Whole(site, sum(all), FileStamp.of(directory.resolve(NAME))));
      }
      failing = false;
    } catch (IOException e) {
      LOG.log(
          failing ? Level.DEBUG : Level.WARNING,
          "cannot save the network configuration: {0}",
          e.toString());
      failing = true;
      forgetTable();
    }
    return !failing;
  }

  /** Joins the two files, of which an older version reads only the first. */
  public void compact(Site site) {
    if (Files.exists(directory.resolve(CHANGES))) {
      whole = Optional.empty();
      write(site);
    }
  }

  /** Deletes the table, if there is one. */
  public void forgetTable() {
    whole = Optional.empty();
    delete(directory.resolve(NAME));
    delete(directory.resolve(CHANGES));
  }

  private boolean isUntouched(Whole kept) {
    try {
      return kept.stamp().equals(FileStamp.of(directory.resolve(NAME)));
    } catch (IOException e) {
      return false;
    }
  }

  /** Empty if they are not worth a file. */
  private static Optional<KeptChanges> changes(Whole kept, Site site) {
    NetworkTable old = kept.site().table();
    NetworkTable table = site.table();
    int rows = table.nodes().size() + table.services().size() + table.members().size();
    // The doctor reads the networks from the first file.
    if (rows <= FEW_ROWS
        || !old.networks().equals(table.networks())
        || !kept.site().with(table).equals(site)) {
      return Optional.empty();
    }
    List<String> touched = new ArrayList<>();
    NetworkTable put =
        new NetworkTable(
            come(old.nodes(), table.nodes(), row -> row.id().value(), touched),
            List.of(),
            come(old.services(), table.services(), row -> row.id().value(), touched),
            come(old.members(), table.members(), MemberRow::id, touched),
            come(old.localNetworks(), table.localNetworks(), Network::key, touched));
    int size = touched.size() + put.nodes().size() + put.services().size() + put.members().size();
    return Optional.of(new KeptChanges(LocalTaskStore.FORMAT, kept.sum(), put, touched))
        .filter(few -> size <= Math.min(FEW_ROWS, rows / SHARE))
        // A guest's id is another node's word, and a removal counts for rows of all kinds.
        .filter(exact -> old.changed(put, touched).equals(table));
  }

  private static <T> List<T> come(
      List<T> before, List<T> after, Function<T, String> id, List<String> gone) {
    CollectionDiff<T> change = CollectionDiff.between(before, after, Comparator.comparing(id));
    change.gone().forEach(row -> gone.add(id.apply(row)));
    return change.come();
  }

  private static long sum(byte[] file) {
    CRC32C sum = new CRC32C();
    sum.update(file);
    return (long) file.length << 32 | sum.getValue();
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

  /** Notes whose key is on disk; false if that has failed. */
  public boolean keyBelongsTo(NodeId node) {
    try {
      WholeFile.replaceDurably(
          directory, Map.of(KEY_OWNER, node.value().getBytes(StandardCharsets.UTF_8)));
      return true;
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot save the owner of the tunnel key: {0}", e.toString());
      return false;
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
