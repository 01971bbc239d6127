package dev.waggle.agent.adapter.store;

import dev.waggle.agent.core.network.CollectionDiff;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.json.ChecksummedJson;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Network;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.FileStamp;
import dev.waggle.node.WholeFile;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * Stores the leader's last network table in {@code <data>/agent/network.json}, so that networks
 * work after a restart while no manager answers. A large table is not rewritten for each change.
 * Instead, a chain of change files holds diffs, and only the last one is rewritten. Confined to one
 * thread. No method throws.
 */
public final class NetworkFile {
  private static final Logger LOG = System.getLogger(NetworkFile.class.getName());
  private static final String NAME = AgentDirectory.NETWORKS;
  private static final String KEY_OWNER = "tunnel.owner";

  /** Tables up to this size are written whole. A larger change file is followed by a new one. */
  private static final int ROW_LIMIT = 500;

  private final Path directory;
  private boolean failing;
  private Optional<Base> base = Optional.empty();

  /**
   * The table as stored in the files of the chain that are no longer rewritten.
   *
   * @param sum the checksum of the last such file
   * @param stamps file stamps by name, to detect an outside change or deletion
   * @param changes how many rows these files put or remove
   */
  private record Base(DesiredNetworks desired, long sum, Map<String, String> stamps, int changes) {}

  /**
   * The rows that differ from a table.
   *
   * @param base the checksum of the previous file; the changes apply only if it matches
   */
  record KeptChanges(int format, long base, NetworkTable put, List<String> removed) {
    int size() {
      return removed.size() + rows(put);
    }
  }

  record KeptSite(int format, DesiredNetworks site) {}

  public NetworkFile(Path data) {
    directory = data.resolve(AgentDirectory.NAME);
  }

  /** The file with this node's private WireGuard key. */
  public Path tunnelKey() {
    return directory.resolve("tunnel.key");
  }

  /** Returns the saved table; empty if it is missing or damaged. */
  public Optional<DesiredNetworks> read() {
    Optional<DesiredNetworks> desired =
        LocalTaskStore.read(directory.resolve(NAME), KeptSite.class).map(KeptSite::site);
    Path before = directory.resolve(NAME);
    try {
      for (int index = 0; desired.isPresent() && Files.exists(changeFile(index)); index++) {
        KeptChanges changes =
            LocalTaskStore.read(changeFile(index), KeptChanges.class).orElse(null);
        if (changes == null) {
          deleteTable(); // else the next start would take the stale base for current
          return Optional.empty();
        }
        if (changes.base() != sum(Files.readAllBytes(before))) {
          break;
        }
        desired = desired.map(old -> old.with(old.table().apply(changes.put(), changes.removed())));
        before = changeFile(index);
      }
      return desired;
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static String changeFileName(int number) {
    return AgentDirectory.NETWORK_CHANGES.replace("*", number == 0 ? "" : "." + number);
  }

  private Path changeFile(int number) {
    return directory.resolve(changeFileName(number));
  }

  /**
   * Saves the table. On failure, returns false and deletes the old file: a restart would apply that
   * stale table to the kernel.
   */
  public boolean write(DesiredNetworks desired) {
    try {
      Optional<KeptChanges> changes =
          base.filter(this::isUnchanged).flatMap(stored -> changes(stored, desired));
      if (changes.isPresent()) {
        append(base.orElseThrow(), changes.get(), desired);
      } else {
        base = Optional.empty();
        byte[] all = ChecksummedJson.toBytes(new KeptSite(LocalTaskStore.FORMAT, desired));
        WholeFile.replaceDurably(directory, Map.of(NAME, all));
        deleteChanges();
        base =
            Optional.of(
                new Base(
                    desired, sum(all), Map.of(NAME, FileStamp.of(directory.resolve(NAME))), 0));
      }
      failing = false;
    } catch (IOException e) {
      LOG.log(
          failing ? Level.DEBUG : Level.WARNING,
          "cannot save the network configuration: {0}",
          e.toString());
      failing = true;
      deleteTable();
    }
    return !failing;
  }

  private void append(Base stored, KeptChanges changes, DesiredNetworks desired)
      throws IOException {
    String name = changeFileName(stored.stamps().size() - 1);
    byte[] bytes = ChecksummedJson.toBytes(changes);
    WholeFile.replaceDurably(directory, Map.of(name, bytes));
    if (changes.size() > ROW_LIMIT) {
      Map<String, String> stamps = new HashMap<>(stored.stamps());
      stamps.put(name, FileStamp.of(directory.resolve(name)));
      base = Optional.of(new Base(desired, sum(bytes), stamps, stored.changes() + changes.size()));
    }
  }

  public void deleteTable() {
    base = Optional.empty();
    delete(directory.resolve(NAME));
    try {
      deleteChanges();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "changes without a table are left: {0}", e.toString());
    }
  }

  /** Deletes the head of the chain first, which invalidates the other change files. */
  private void deleteChanges() throws IOException {
    DurableFiles.delete(changeFile(0));
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory, AgentDirectory.NETWORK_CHANGES)) {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
  }

  private boolean isUnchanged(Base stored) {
    try {
      for (Map.Entry<String, String> file : stored.stamps().entrySet()) {
        if (!file.getValue().equals(FileStamp.of(directory.resolve(file.getKey())))) {
          return false;
        }
      }
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static int rows(NetworkTable table) {
    return table.nodes().size() + table.services().size() + table.members().size();
  }

  /** Empty if the table is to be written whole, as when the chain would outgrow it. */
  private static Optional<KeptChanges> changes(Base stored, DesiredNetworks desired) {
    NetworkTable old = stored.desired().table();
    NetworkTable table = desired.table();
    int rows = rows(table);
    // Changed networks force a whole write, because "waggle doctor" reads only network.json.
    if (rows <= ROW_LIMIT
        || !old.networks().equals(table.networks())
        || !stored.desired().with(table).equals(desired)) {
      return Optional.empty();
    }
    List<String> removedIds = new ArrayList<>();
    NetworkTable put =
        new NetworkTable(
            added(old.nodes(), table.nodes(), row -> row.id().value(), removedIds),
            List.of(),
            added(old.services(), table.services(), row -> row.id().value(), removedIds),
            added(old.members(), table.members(), MemberRow::id, removedIds),
            added(old.localNetworks(), table.localNetworks(), Network::key, removedIds));
    KeptChanges diff = new KeptChanges(LocalTaskStore.FORMAT, stored.sum(), put, removedIds);
    // Verify the diff, because a removal hits every row with that id, and the ids of standalone
    // containers come from other nodes and may collide.
    return stored.changes() + diff.size() <= 2 * rows && old.apply(put, removedIds).equals(table)
        ? Optional.of(diff)
        : Optional.empty();
  }

  private static <T> List<T> added(
      List<T> before, List<T> after, Function<T, String> id, List<String> removedIds) {
    CollectionDiff<T> change = CollectionDiff.between(before, after, Comparator.comparing(id));
    change.removed().forEach(row -> removedIds.add(id.apply(row)));
    return change.added();
  }

  private static long sum(byte[] file) {
    CRC32C sum = new CRC32C();
    sum.update(file);
    return (long) file.length << 32 | sum.getValue();
  }

  /** Returns the node that owns the tunnel key; empty if an older version created the key. */
  public Optional<NodeId> keyOwner() {
    try {
      return Optional.of(Files.readString(directory.resolve(KEY_OWNER)))
          .filter(Ids::isWellFormed)
          .map(NodeId::new);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Records the owner of the tunnel key. Returns false on failure. */
  public boolean saveKeyOwner(NodeId node) {
    if (keyOwner().equals(Optional.of(node))) {
      return true; // skip the write, which would fail on a full disk
    }
    try {
      WholeFile.replaceDurably(
          directory, Map.of(KEY_OWNER, node.value().getBytes(StandardCharsets.UTF_8)));
      return true;
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot save the owner of the tunnel key: {0}", e.toString());
      return false;
    }
  }

  public void deleteKey() {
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
