package dev.waggle.agent.adapter.engine.docker.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DirectoryArchive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryFilesTest {
  private static final boolean ROOT = "root".equals(System.getProperty("user.name"));
  private static final TaskRef TASK = new TaskRef(TestTasks.NODE, TestTasks.id(1));

  @TempDir Path disk;
  private Path memory = Path.of("/dev/shm");
  private MemoryFiles files = new MemoryFiles(List.of(), false);

  @BeforeEach
  void make_a_directory_in_memory() throws IOException {
    memory = Files.createTempDirectory(Path.of("/dev/shm"), "waggle-test");
    files = new MemoryFiles(List.of(disk, memory), ROOT);
  }

  @AfterEach
  void delete_it() throws IOException {
    try (var left = Files.walk(memory)) {
      left.sorted(java.util.Comparator.reverseOrder()).forEach(path -> path.toFile().delete());
    }
  }

  private static ContainerFile file(int place, int mode, String text) {
    return new ContainerFile(
        place, 0, 0, mode, Payload.of(text.getBytes(StandardCharsets.UTF_8)), Optional.empty());
  }

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void files_are_in_memory_and_have_no_bytes_before_they_are_written() throws IOException {
    List<Path> paths = files.reserve(TASK, 2);

    assertThat(paths).hasSize(2).allMatch(path -> path.startsWith(memory));
    assertThat(Files.size(paths.get(0))).isZero();
    assertThat(disk).isEmptyDirectory();
    for (Path up = paths.get(0).getParent(); !up.equals(memory); up = up.getParent()) {
      assertThat(permissions(up)).isEqualTo("rwx------");
    }
  }

  @Test
  void bytes_and_mode_are_as_asked_also_the_second_time() throws IOException {
    List<Path> paths = files.reserve(TASK, 2);
    files.write(TASK, List.of(file(0, 0400, "one"), file(1, 0444, "two")), ContainerSecurity.NONE);
    files.write(TASK, List.of(file(0, 0400, "uno"), file(1, 0444, "due")), ContainerSecurity.NONE);

    assertThat(Files.readString(paths.get(0))).isEqualTo("uno");
    assertThat(Files.readString(paths.get(1))).isEqualTo("due");
    assertThat(permissions(paths.get(0))).isEqualTo("r--------");
    assertThat(permissions(paths.get(1))).isEqualTo("r--r--r--");
  }

  @Test
  void reserving_again_leaves_what_was_written() throws IOException {
    List<Path> paths = files.reserve(TASK, 1);
    files.write(TASK, List.of(file(0, 0444, "one")), ContainerSecurity.NONE);
    assertThat(files.reserve(TASK, 1)).isEqualTo(paths);
    assertThat(Files.readString(paths.get(0))).isEqualTo("one");
  }

  /** The JVM reports "?" as the name of such a user. */
  @Test
  void a_user_without_a_name_knows_its_files() throws IOException {
    String name = System.getProperty("user.name");
    System.setProperty("user.name", "?");
    try {
      files.write(TASK, List.of(file(0, 0400, "one")), ContainerSecurity.NONE);
      files.write(TASK, List.of(file(0, 0400, "uno")), ContainerSecurity.NONE);
      assertThat(Files.readString(files.reserve(TASK, 1).getFirst())).isEqualTo("uno");
      files.remove(TASK);
      assertThat(files.tasksOf(TASK.node())).isEmpty();
    } finally {
      System.setProperty("user.name", name);
    }
  }

  @Test
  void only_root_can_give_files_to_others() throws IOException {
    ContainerFile others =
        new ContainerFile(0, 100, 101, 0400, Payload.of(new byte[] {1}), Optional.empty());
    if (ROOT) {
      files.write(TASK, List.of(others), ContainerSecurity.NONE);
      Path path = files.reserve(TASK, 1).getFirst();
      assertThat(Files.getAttribute(path, "unix:uid")).isEqualTo(100);
      assertThat(Files.getAttribute(path, "unix:gid")).isEqualTo(101);
    }
    MemoryFiles unprivileged = new MemoryFiles(List.of(memory), false);
    assertThatThrownBy(() -> unprivileged.write(TASK, List.of(others), ContainerSecurity.NONE))
        .hasMessageContaining("the agent does not run as root");
  }

  @Test
  void without_root_a_remapped_container_gets_only_files_that_all_may_read() {
    MemoryFiles unprivileged = new MemoryFiles(List.of(memory), false);
    ContainerSecurity remapped = new ContainerSecurity(false, 100_000, 100_000);
    unprivileged.write(TASK, List.of(file(0, 0444, "one")), remapped);
    assertThatThrownBy(() -> unprivileged.write(TASK, List.of(file(0, 0440, "one")), remapped))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessageContainingAll("0440", "use mode 0444");
  }

  @Test
  void removed_files_are_gone_and_those_of_other_tasks_stay() {
    TaskRef other = new TaskRef(TestTasks.NODE, TestTasks.id(2));
    files.reserve(TASK, 1);
    Path kept = files.reserve(other, 1).getFirst();
    assertThat(files.tasksOf(TestTasks.NODE)).containsExactly(TASK.task(), other.task());

    files.remove(TASK);
    files.remove(TASK);
    assertThat(files.tasksOf(TestTasks.NODE)).containsExactly(other.task());
    assertThat(kept).exists();
  }

  @Test
  void without_a_file_system_in_memory_nothing_is_written_anywhere() {
    MemoryFiles none = new MemoryFiles(List.of(disk), ROOT);
    assertThat(none.reserve(TASK, 0)).isEmpty();
    none.remove(TASK);
    assertThatThrownBy(() -> none.reserve(TASK, 1))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessageContaining("no in-memory file system");
    assertThat(disk).isEmptyDirectory();
  }

  @Test
  void a_directory_that_is_a_link_is_not_followed() throws IOException {
    String name = ROOT ? "waggle" : "waggle-" + System.getProperty("user.name");
    Files.createSymbolicLink(memory.resolve(name), disk);
    assertThatThrownBy(() -> files.reserve(TASK, 1))
        .hasMessageContaining("belongs to another user");
    assertThat(disk).isEmptyDirectory();
  }

  @Test
  void nothing_is_read_or_deleted_through_a_link() throws IOException {
    Path directory = files.reserve(TASK, 1).getFirst().getParent();
    Path node = directory.getParent();
    for (Path planted : List.of(node.getParent(), node, directory)) {
      Path elsewhere = memory.resolve("elsewhere");
      Files.move(planted, elsewhere);
      Files.createSymbolicLink(planted, elsewhere);

      files.remove(TASK);
      assertThat(elsewhere.resolve(planted.relativize(directory)).resolve("0")).exists();
      if (!planted.equals(directory)) {
        assertThat(files.tasksOf(TASK.node())).isEmpty();
      }

      Files.delete(planted);
      Files.move(elsewhere, planted);
    }
  }

  @Test
  void a_container_that_never_ran_loses_its_payloads_and_gets_them_for_another_start()
      throws IOException {
    TaskFiles ofTasks = new TaskFiles(files);
    Path source = ofTasks.reserve(TASK, 1).getFirst();
    ofTasks.write(TASK, "c1", List.of(file(0, 0444, "one")), ContainerSecurity.NONE);

    ofTasks.discard(
        TASK,
        new ObjectMapper()
            .readTree("{\"Id\":\"c1\",\"Mounts\":[{\"Source\":\"" + source + "\"}]}"));
    assertThat(source).isEmptyFile();

    ofTasks.write(TASK, "c1", List.of(file(0, 0444, "one")), ContainerSecurity.NONE);
    assertThat(source).hasContent("one");
  }

  @Test
  void a_directory_is_readable_by_all_and_its_removal_follows_no_link() throws IOException {
    Path kept = Files.createFile(disk.resolve("kept"));
    var archive =
        new DirectoryArchive(
            "conf",
            new TreeMap<>(
                Map.of(
                    "d",
                    DirectoryArchive.Entry.empty(DirectoryArchive.Kind.DIRECTORY),
                    "d/run %41",
                    DirectoryArchive.Entry.empty(DirectoryArchive.Kind.EXECUTABLE),
                    "ä",
                    DirectoryArchive.Entry.empty(DirectoryArchive.Kind.FILE),
                    "out",
                    new DirectoryArchive.Entry(
                        DirectoryArchive.Kind.LINK,
                        Payload.of(disk.toString().getBytes(StandardCharsets.UTF_8))))));
    var directory = List.of(new ContainerFile(0, 0, 0, 0555, archive.pack(), Optional.of(archive)));
    files.write(TASK, directory, ContainerSecurity.NONE);
    files.write(TASK, directory, ContainerSecurity.NONE);
    Path root = files.reserve(TASK, 1).getFirst();
    assertThat(permissions(root.resolve("d/run %41")))
        .isEqualTo(permissions(root))
        .isEqualTo("rwxr-xr-x");
    assertThat(root.resolve("out/kept")).exists();

    files.remove(TASK);
    assertThat(root).doesNotExist();
    assertThat(kept).exists();
  }
}
