package dev.waggle.up;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnpackedWarTest {
  private static final Map<String, String> FIRST =
      Map.of("WEB-INF/classes/A.class", "one", "WEB-INF/lib/a-1.jar", "lib", "ui/app.js", "js");

  @TempDir Path directory;

  private Path war;
  private Path copy;

  @BeforeEach
  void unpackedOnce() throws IOException {
    war = directory.resolve("manager.war");
    copy = directory.resolve("tmp/applications/manager");
    install(FIRST);
    UnpackedWar.reconcile(war, copy);
  }

  @Test
  void a_second_start_writes_nothing() throws IOException {
    Path file = copy.resolve("ui/app.js");
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));

    UnpackedWar.reconcile(war, copy);

    assertThat(content()).isEqualTo(FIRST);
    assertThat(Files.getLastModifiedTime(file).toMillis()).isZero();
  }

  @Test
  void an_upgrade_with_the_same_sizes_and_times_leaves_no_old_code() throws IOException {
    Map<String, String> next =
        Map.of("WEB-INF/classes/A.class", "two", "WEB-INF/lib/a-2.jar", "lib", "ui", "js");
    install(next);
    UnpackedWar.reconcile(war, copy);
    assertThat(content()).isEqualTo(next);

    install(FIRST);
    UnpackedWar.reconcile(war, copy);
    assertThat(content()).as("after a downgrade").isEqualTo(FIRST);
  }

  @Test
  void what_a_power_cut_left_is_repaired() throws IOException {
    Files.write(copy.resolve("WEB-INF/classes/A.class"), new byte[3]);
    Files.writeString(copy.resolve("WEB-INF/lib/a-1.jar"), "l");
    RunDirectory.delete(copy.resolve("ui"));

    UnpackedWar.reconcile(war, copy);

    assertThat(content()).isEqualTo(FIRST);
  }

  @Test
  void a_link_is_replaced_and_its_target_is_left_alone() throws IOException {
    Path other = Files.createDirectory(directory.resolve("other"));
    Path kept = Files.writeString(other.resolve("kept"), "kept");
    RunDirectory.delete(copy.resolve("ui"));
    Files.createSymbolicLink(copy.resolve("ui"), other);

    UnpackedWar.reconcile(war, copy);

    assertThat(content()).isEqualTo(FIRST);
    assertThat(other.toFile().list()).containsExactly(kept.getFileName().toString());
  }

  @Test
  void a_damaged_war_is_one_line_and_the_old_copy_does_not_start() throws IOException {
    Files.writeString(war, "half a file");
    assertThatThrownBy(() -> UnpackedWar.reconcile(war, copy))
        .isInstanceOf(CannotStart.class)
        .hasMessageContaining(war + " is damaged");

    install(Map.of("../outside", "x"));
    assertThatThrownBy(() -> UnpackedWar.reconcile(war, copy)).hasMessageContaining("is damaged");
    assertThat(content()).isEqualTo(FIRST);
  }

  /** The build does not compress, so nothing but the checksum shows it. */
  @Test
  void a_war_with_a_changed_byte_does_not_start() throws IOException {
    install(Map.of("WEB-INF/classes/A.class", "as built"));
    String bytes = Files.readString(war, ISO_8859_1);
    Files.writeString(war, bytes.replace("as built", "as bu1lt"), ISO_8859_1);

    assertThatThrownBy(() -> UnpackedWar.reconcile(war, copy))
        .isInstanceOf(CannotStart.class)
        .hasMessageContaining(war + " is damaged (WEB-INF/classes/A.class ");
  }

  @Test
  void the_server_gets_the_copy_by_a_path_without_the_data_directory() {
    Path data = directory.resolve("a:b");
    String[] given = {"--nohazelcast", "--deploy", war + ":/"};

    assertThat(NodeLauncher.unpackWars(given, data, data.resolve("tmp/run")))
        .containsExactly("--nohazelcast", "--deploy", "tmp/applications/manager:/");
    assertThat(data.resolve("tmp/applications/manager/ui/app.js")).hasContent("js");
  }

  private void install(Map<String, String> files) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(war))) {
      zip.setLevel(Deflater.NO_COMPRESSION);
      for (Map.Entry<String, String> file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTime(0);
        zip.putNextEntry(entry);
        zip.write(file.getValue().getBytes(UTF_8));
      }
    }
    Files.setLastModifiedTime(war, FileTime.fromMillis(0));
  }

  private Map<String, String> content() throws IOException {
    Map<String, String> found = new TreeMap<>();
    try (Stream<Path> all = Files.walk(copy)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        found.put(copy.relativize(file).toString(), Files.readString(file));
      }
    }
    return found;
  }
}
