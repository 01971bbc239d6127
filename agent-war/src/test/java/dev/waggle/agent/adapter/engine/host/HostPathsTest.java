package dev.waggle.agent.adapter.engine.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.HostPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostPathsTest {
  private static final String MOUNTS =
      """
      1 0 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
      2 1 0:9 / /my\\040nas rw - nfs4 nas:/export rw
      3 2 8:2 / /my\\040nas/disk rw - ext4 /dev/sda2 rw
      """;

  @ParameterizedTest
  @CsvSource({
    "/my nas/disk,EMPTY,/my nas/disk,false",
    "/link,FILLED,/link,true",
    "/link/no/such,MISSING,/link,true",
    "/link/acme.json,EMPTY,/link/acme.json,true",
    "/link/../none,MISSING,/link/..,false",
    "/loop,UNKNOWN,/,false"
  })
  void a_path_is_resolved_within_the_hosts_root(
      String path, Content content, String anchor, boolean network, @TempDir Path root)
      throws IOException {
    Files.createDirectories(root.resolve("my nas/disk/lost+found"));
    Files.createFile(root.resolve("my nas/acme.json"));
    Files.createSymbolicLink(root.resolve("link"), Path.of("/my nas"));
    Files.createSymbolicLink(root.resolve("loop"), Path.of("loop"));
    HostPaths files = new HostPaths(root, () -> MOUNTS);
    assertThat(files.inspect(path))
        .isEqualTo(new HostPath(path, content, anchor, files.inspect(anchor).identity(), network));
    assertThat(files.inspect("/link").identity())
        .isEqualTo(files.inspect("/my nas").identity())
        .isNotEqualTo(files.inspect("/").identity());
  }

  @Test
  void only_files_within_a_visible_directory_are_digested(@TempDir Path root) throws IOException {
    Files.createDirectories(root.resolve("shop/sub"));
    Files.writeString(root.resolve("shop/a"), "text");
    Files.writeString(root.resolve("key"), "secret");
    Files.createSymbolicLink(root.resolve("shop/in"), Path.of("/shop/a"));
    Files.createSymbolicLink(root.resolve("shop/out"), Path.of("/key"));
    HostPaths files = new HostPaths(root, () -> MOUNTS);
    Map<String, List<String>> names =
        Map.of(
            "/shop", List.of("a", "in", "gone", "sub", "out", "../key", "\0"),
            "/shop/in", List.of(""),
            "/hidden", List.of("a"));
    String digest = "982d9e3eb996f559e633f4d194def376";
    assertThat(new DiskReads(Duration.ofMinutes(1)).digests(files, names))
        .isEqualTo(
            Map.of(
                "/shop", Map.of("a", digest, "in", digest, "gone", "-", "sub", "-"),
                "/shop/in", Map.of("", digest)));
    assertThat(files.digests(names, System.nanoTime()).values()).allMatch(Map::isEmpty);
  }

  @Test
  void a_path_that_hangs_keeps_one_thread_and_holds_up_no_other() {
    DiskReads reads = new DiskReads(Duration.ofMillis(50));
    CompletableFuture<HostPath> server = new CompletableFuture<>();
    for (int i = 0; i <= DiskReads.MAX_THREADS; i++) {
      assertThatThrownBy(() -> reads.read("/nas", _ -> server.join()))
          .matches(e -> DiskReads.isHung((EngineFailure) e));
    }
    HostPath device =
        await()
            .ignoreExceptions()
            .until(
                () -> reads.read("/dev/null", HostPaths.ofThisProcess()::inspect),
                found -> found.content() == Content.SPECIAL);
    server.complete(device);
    await().ignoreExceptions().until(() -> reads.read("/nas", _ -> server.join()), device::equals);
  }
}
