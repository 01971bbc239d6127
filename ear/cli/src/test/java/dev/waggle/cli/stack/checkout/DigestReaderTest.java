package dev.waggle.cli.stack.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.Session;
import dev.waggle.model.stack.FileDigests;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DigestReaderTest {
  private final Session session;

  DigestReaderTest(@TempDir Path home) throws IOException {
    session = new Session(home);
    session.answer("defaults", Session.json(200, "{'Dialect':'compose','Rules':2}"));
  }

  private void files(String... names) throws IOException {
    for (String name : names) {
      Files.createDirectories(session.project.resolve(name).getParent());
      session.file(name, "text");
    }
  }

  private Map<String, FileDigests> deploy(String mounts) throws IOException {
    session.file(
        "compose.yaml",
        "services: {b: {image: w, build: ., profiles: [b]}, web: {image: w, volumes: [%s]}}"
            .formatted(mounts));
    assertThat(session.type("deploy")).as(session.err).isZero();
    Map<String, FileDigests> all = new TreeMap<>();
    session
        .deploys()
        .getFirst()
        .directories()
        .orElseThrow()
        .forEach((path, found) -> found.digests().ifPresent(digests -> all.put(path, digests)));
    return all;
  }

  @Test
  void only_what_tasks_would_run_is_compared() throws IOException {
    files("main.js", "lib/a.js", "Dockerfile", ".env.local", ".git/HEAD", "log/today");
    files("node_modules/a.js", "pgdata/PG_VERSION", "db.sqlite", "nginx.conf");
    session.file(".dockerignore", "log");
    Files.createSymbolicLink(session.project.resolve("in"), Path.of("main.js"));
    Files.createSymbolicLink(session.project.resolve("out"), Path.of("/etc/passwd"));
    String others = "/app/node_modules, ./pgdata:/db, ./db.sqlite:/s, ./nginx.conf:/n:ro";
    String digest = "982d9e3eb996f559e633f4d194def376";
    assertThat(deploy(".:/app, " + others))
        .isEqualTo(
            Map.of(
                ".",
                new FileDigests(
                    Map.of("in", digest, "lib/a.js", digest, "main.js", digest), true)));
  }

  @Test
  void settings_that_are_sent_do_not_count_as_code() throws IOException {
    files("main.js", "proxy/a.conf");
    assertThat(deploy(".:/app, ./proxy:/etc/proxy:ro"))
        .hasEntrySatisfying(".", code -> assertThat(code.files()).containsOnlyKeys("main.js"));
  }

  @Test
  void pages_count_although_no_image_has_them() throws IOException {
    files("dist/index.html");
    session.file(".dockerignore", "dist");
    assertThat(deploy("./dist:/www:ro").values())
        .flatMap(digests -> digests.files().keySet())
        .containsExactly("index.html");
  }

  @Test
  void a_confirmed_bind_is_not_read() throws IOException {
    files("main.js");
    assertThat(deploy(".:/app:rw")).isEmpty();
  }

  @Test
  void a_single_file_has_the_empty_name() throws IOException {
    session.file("dump.sql", "x".repeat(1 << 20));
    assertThat(deploy("./dump.sql:/s:ro").values())
        .flatMap(digests -> digests.files().keySet())
        .isEqualTo(List.of(""));
  }

  @Test
  void a_file_over_the_limit_does_not_crowd_out_the_others() throws IOException {
    files("main.js");
    try (var large = new RandomAccessFile(session.project.resolve("a.mp4").toFile(), "rw")) {
      large.setLength(FileDigests.MAX_BYTES + 1);
    }
    assertThat(deploy(".:/app").values())
        .noneMatch(FileDigests::complete)
        .flatMap(digests -> digests.files().keySet())
        .containsExactly("main.js");
  }

  @Test
  void the_deepest_files_are_cut_off() throws IOException {
    files("main.js", "a/b/0");
    for (int i = 1; i < FileDigests.MAX_FILES; i++) {
      Files.createFile(session.project.resolve("a/b/" + i));
    }
    assertThat(deploy(".:/app").values())
        .noneMatch(FileDigests::complete)
        .flatMap(digests -> digests.files().keySet())
        .contains("main.js")
        .hasSizeLessThan(FileDigests.MAX_FILES);
  }
}
