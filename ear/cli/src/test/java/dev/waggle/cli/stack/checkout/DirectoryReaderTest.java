package dev.waggle.cli.stack.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.Session;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DirectoryArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryReaderTest {
  private final Session session;

  DirectoryReaderTest(@TempDir Path home) throws IOException {
    session = new Session(home);
    session.answer("defaults", Session.json(200, "{'Dialect':'compose','Rules':2}"));
    Files.createDirectories(session.project.resolve("conf/sub"));
    session.file("conf/a", "text");
  }

  private Map<String, ClientDirectory> deploy(String mounts) throws IOException {
    session.file("compose.yaml", "services: {web: {image: w, volumes: [" + mounts + "]}}");
    assertThat(session.type("deploy")).as(session.err).isZero();
    return session.deploys().getFirst().directories().orElse(Map.of());
  }

  private List<String> sent(String mounts) throws IOException {
    return deploy(mounts).values().stream()
        .flatMap(found -> found.archive().flatMap(DirectoryArchive::unpack).stream())
        .flatMap(archive -> archive.entries().entrySet().stream())
        .map(entry -> entry.getKey() + " " + entry.getValue().kind())
        .toList();
  }

  @Test
  void links_stay_links_and_scripts_executable() throws IOException {
    session.file("conf/.run", "");
    Files.setAttribute(session.project.resolve("conf/.run"), "unix:mode", 0700);
    Files.createSymbolicLink(session.project.resolve("conf/up"), Path.of("../.."));
    assertThat(sent("./conf:/c:ro"))
        .containsExactly(".run EXECUTABLE", "a FILE", "sub DIRECTORY", "up LINK");
    assertThat(deploy("./conf/up:/c:ro").toString()).contains("is outside the project");
  }

  @Test
  void what_may_be_data_does_not_leave_the_client() throws IOException {
    assertThat(sent("./conf:/uploads")).isEmpty();
    assertThat(sent("./conf:/c")).isNotEmpty();
    session.file("conf/sub/app", "SQLite format 3\0");
    assertThat(sent("./conf:/c")).isEmpty();
    assertThat(sent("./conf:/c:ro, ./conf/sub:/c/sub")).containsExactly("a FILE");
  }

  @Test
  void a_file_with_a_writable_mount_of_its_own_stays_out_once_it_is_filled() throws IOException {
    session.file("conf/acme.json", "key");
    assertThat(sent("./conf:/c:ro, ./conf/acme.json:/c/acme.json"))
        .containsExactly("a FILE", "sub DIRECTORY");
  }

  @Test
  void a_mount_point_is_sent_if_its_name_misleads() throws IOException {
    session.file("conf/a", "");
    Files.createDirectories(session.project.resolve("conf/b.com/data"));
    assertThat(sent("./conf:/c:ro, ./conf/a:/c/a, ./conf/b.com:/c/b.com"))
        .containsExactly("a FILE", "b.com DIRECTORY", "sub DIRECTORY");
  }

  @Test
  void the_project_goes_without_its_variables_and_history() throws IOException {
    session.file(".env", "A=b");
    session.file(".git", "");
    assertThat(sent(".:/site:ro")).isNotEmpty().noneMatch(name -> name.startsWith("."));
  }

  @Test
  void a_large_directory_is_named_with_its_size() throws IOException {
    byte[] noise = new byte[700 << 10];
    new SplittableRandom(1).nextBytes(noise);
    Files.write(session.project.resolve("conf/a"), noise);
    assertThat(deploy("./conf:/c:ro").toString())
        .contains("takes 700 KB", "archive=Optional.empty");
  }

  @ParameterizedTest
  @CsvSource({"0755,0640,1", "0755,0604,0", "0750,0640,0", "0750,0600,1", "0700,0600,0"})
  void files_more_private_than_the_project_are_reported(int project, int file, int count)
      throws IOException {
    Files.setAttribute(session.project, "unix:mode", project);
    Files.setAttribute(session.project.resolve("conf/sub"), "unix:mode", project);
    Files.setAttribute(session.project.resolve("conf/a"), "unix:mode", file);
    assertThat(deploy("./conf:/c:ro").values())
        .flatMap(ClientDirectory::privateFiles)
        .hasSize(count)
        .isSubsetOf("a");
  }

  @Test
  void a_private_mounted_file_or_directory_is_reported() throws IOException {
    session.file("key", "k");
    Files.setAttribute(session.project, "unix:mode", 0755);
    Files.setAttribute(session.project.resolve("key"), "unix:mode", 0600);
    Files.setAttribute(session.project.resolve("conf"), "unix:mode", 0700);
    Files.setAttribute(session.project.resolve("conf/a"), "unix:mode", 0644);
    assertThat(deploy("./key:/k:ro, ./conf/a:/a:ro")).containsOnlyKeys("key");
    assertThat(deploy("./key:/k:ro, ./conf:/c:ro").values())
        .hasSize(2)
        .allMatch(found -> found.privateFiles().contains("."));
  }

  @Test
  void files_that_stay_binds_are_reported_without_their_bytes() throws IOException {
    session.file("db.sqlite", "rows");
    session.file("dump.sql", "x".repeat(1 << 20));
    assertThat(deploy("./db.sqlite:/d, ./dump.sql:/s:ro, ./conf/a:/a").values())
        .allMatch(ClientDirectory::file)
        .extracting(ClientDirectory::problem)
        .containsExactlyInAnyOrder("", "is too large for a config");
    assertThat(session.deploys().getFirst().files()).containsOnlyKeys("compose.yaml", "conf/a");
  }
}
