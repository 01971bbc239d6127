package dev.waggle.agent.adapter.engine.docker.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.VolumeCopy;
import dev.waggle.protocol.data.FormerNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeNotesTest {
  private static final NodeId OLD = new NodeId("o".repeat(25));
  private static final NodeNotes FORMER = new NodeNotes(OLD, "", "proof");
  private static final NodeNotes PRESENT = new NodeNotes(new NodeId("p".repeat(25)), "", "own");

  @TempDir Path root;

  private Path note() {
    return root.resolve("waggle-nodes").resolve(OLD.value());
  }

  private void create(String... directories) throws IOException {
    for (String directory : directories) {
      Files.createDirectories(root.resolve(directory));
    }
  }

  /** Ends the former node, and waits for the file system's coarse clock to pass that moment. */
  private void endFormerNode() throws IOException {
    FORMER.renew(root);
    FileTime end = Files.getLastModifiedTime(note());
    await()
        .until(
            () -> Files.getLastModifiedTime(Files.createTempFile(root, "", "")).compareTo(end) > 0);
  }

  private List<FormerNode> formerNodes(List<String> volumes, String... emptyDirectories) {
    return PRESENT.formerNodes(
        root,
        CreationTimes.of(
            root,
            new DataReport(
                "s",
                volumes.stream().map(name -> new VolumeCopy(name, false, false)).toList(),
                Stream.of(emptyDirectories)
                    .map(name -> root.resolve(name).toString())
                    .map(path -> new HostPath(path, Content.EMPTY, path, "", false))
                    .toList(),
                List.of(),
                Map.of())));
  }

  @Test
  void a_former_node_has_only_what_existed_while_it_ran() throws IOException {
    create("volumes/kept/_data", "volumes/moved/_data", "old");
    new OldCopies(root).mark(LocalData.volume("moved"));
    endFormerNode();
    create("volumes/again/_data/filled", "volumes/kept/_data/written-since", "new");
    PRESENT.renew(root);

    List<FormerNode> found = formerNodes(List.of("kept", "moved", "again"), "old", "new");

    assertThat(found).extracting(FormerNode::id).containsExactly(OLD);
    assertThat(found.getFirst().proofs()).containsExactly("proof");
    assertThat(found.getFirst().data())
        .containsExactlyInAnyOrder("kept", "moved", root.resolve("old").toString());
    assertThat(found.getFirst().oldCopies()).containsExactly("moved");
    assertThat(Files.getPosixFilePermissions(note()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void a_node_that_ran_beside_this_one_is_no_former_node() throws IOException {
    endFormerNode();
    assertThat(formerNodes(List.of())).as("before the own note is written").hasSize(1);

    PRESENT.renew(root);
    Files.setLastModifiedTime(note(), FileTime.from(Instant.now().plusSeconds(1)));
    assertThat(formerNodes(List.of())).isEmpty();
  }

  @Test
  void the_proofs_of_the_last_keys_stay_for_older_backups() throws IOException {
    IntStream.range(0, 10).forEach(key -> new NodeNotes(OLD, "", "key" + key).renew(root));
    endFormerNode();
    endFormerNode();

    assertThat(formerNodes(List.of()).getFirst().proofs())
        .hasSize(FormerNode.MAX)
        .startsWith("proof", "key9");
  }

  @Test
  void a_data_root_that_cannot_be_written_and_stray_files_do_no_harm() throws IOException {
    FORMER.renew(root.resolve("missing"));
    assertThat(root).isEmptyDirectory();

    endFormerNode();
    Files.setLastModifiedTime(
        Files.createFile(note().resolveSibling("half written.new")), FileTime.fromMillis(0));
    assertThat(formerNodes(List.of())).hasSize(1);
  }
}
