package dev.waggle.agent.adapter.engine.docker.move;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.policy.LocalData;
import dev.waggle.node.NodeProof;
import dev.waggle.node.WholeFile;
import dev.waggle.protocol.data.FormerNode;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Notes in the engine's data root which nodes this machine has been, because Waggle's own directory
 * may be wiped. Each node has a file: when it began, then its {@link NodeProof}s, the latest first.
 * The file's time says when it last ran. Thread-safe.
 *
 * @param self the present node
 */
public record NodeNotes(NodeId self, String certificate, String proof) {
  private static final Logger LOG = System.getLogger(NodeNotes.class.getName());
  private static final String DIRECTORY = "waggle-nodes";

  /** Notes that the node runs now. Only logs a failure: a full disk must not stop its tasks. */
  public synchronized void renew(Path dataRoot) {
    Path file = dataRoot.resolve(DIRECTORY).resolve(self.value());
    try {
      List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
      if (!lines.contains(proof)
          && lines.stream().noneMatch(line -> NodeProof.holds(line, self, certificate))) {
        List<String> next = new ArrayList<>(List.of(Long.toString(began(dataRoot)), proof));
        lines.stream().skip(1).limit(FormerNode.MAX - 1).forEach(next::add);
        dataRoot.resolve(DIRECTORY).toFile().mkdir();
        WholeFile.replaceDurably(
            dataRoot.resolve(DIRECTORY),
            Map.of(self.value(), String.join("\n", next).getBytes(US_ASCII)));
      }
      Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot write {0}: {1}", file, e.toString());
    }
  }

  /**
   * The nodes that ended before this one began. Others share the engine with it.
   *
   * @param created the {@link CreationTimes} of the queried data
   */
  public List<FormerNode> formerNodes(Path dataRoot, Map<String, Instant> created) {
    long began = began(dataRoot);
    File[] files = dataRoot.resolve(DIRECTORY).toFile().listFiles();
    List<File> ended =
        List.of(Objects.requireNonNullElse(files, new File[0])).stream()
            .filter(file -> !file.getName().equals(self.value()) && file.lastModified() <= began)
            .sorted(Comparator.comparingLong(File::lastModified).reversed())
            .limit(FormerNode.MAX)
            .toList();
    List<FormerNode> found = new ArrayList<>();
    for (File file : ended) {
      try {
        Instant until = Files.getLastModifiedTime(file.toPath()).toInstant();
        List<String> data =
            created.entrySet().stream()
                .filter(one -> !one.getValue().isAfter(until))
                .map(Map.Entry::getKey)
                .toList();
        found.add(
            new FormerNode(
                new NodeId(file.getName()),
                Files.readAllLines(file.toPath()).stream().skip(1).toList(),
                until,
                data,
                data.stream()
                    .filter(one -> new OldCopies(dataRoot).markOf(LocalData.named(one)).isPresent())
                    .toList()));
      } catch (IOException | IllegalArgumentException e) {
        LOG.log(Level.DEBUG, "cannot read {0}: {1}", file, e.toString());
      }
    }
    return found;
  }

  private long began(Path dataRoot) {
    try {
      String text = Files.readString(dataRoot.resolve(DIRECTORY).resolve(self.value()));
      return Long.parseLong(text.lines().findFirst().orElse(""));
    } catch (IOException | NumberFormatException _) {
      return System.currentTimeMillis();
    }
  }

  @Override
  public String toString() {
    return "NodeNotes[" + self + "]";
  }
}
