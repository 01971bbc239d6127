package dev.waggle.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Payload;
import dev.waggle.node.backup.BackupHeader;
import dev.waggle.node.backup.BackupWriter;
import dev.waggle.testing.Background;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands against a socket that sends prepared bytes. */
class BackupCommandTest {
  private static final String SECRET = "correct horse";
  private static final Upload NO_UPLOAD = new Upload(Optional.empty());

  @TempDir Path dir;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private Upload upload = NO_UPLOAD;

  private Backups command() throws IOException {
    Path secret = Files.writeString(dir.resolve("secret"), SECRET + "\r\nmore\n");
    return new Backups(
        Backups.connect(dir.resolve("s")),
        new Passphrase(Optional.of(secret.toString())),
        new PrintStream(printed, true, UTF_8));
  }

  private static byte[] backup(int length) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    BackupWriter writer =
        new BackupWriter(
            file, new BackupHeader(false, 1, Payload.of(new byte[16]), Instant.EPOCH), SECRET);
    writer.write(new byte[length]);
    writer.finish();
    return file.toByteArray();
  }

  /** Responds to one request with these bytes as a chunk, and hangs up. */
  private CompletableFuture<Void> responds(String status, byte[] body) throws IOException {
    Files.deleteIfExists(dir.resolve("s"));
    ServerSocketChannel server =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(dir.resolve("s")));
    return Background.run(() -> {
      try (server;
          SocketChannel client = server.accept()) {
        InputStream in = Channels.newInputStream(client);
        int last;
        do {
          last = in.read();
        } while (last >= 0 && last != '}');
        OutputStream out = Channels.newOutputStream(client);
        out.write(
            "HTTP/1.1 %s\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n"
                .formatted(status, body.length)
                .getBytes(UTF_8));
        out.write(body);
        out.write("\r\n0\r\n\r\n".getBytes(UTF_8));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  @Test
  void only_a_complete_backup_replaces_the_last_one() throws Exception {
    Path file = dir.resolve("backup");
    byte[] first = backup(200_000);
    CompletableFuture<Void> sent = responds("200 OK", first);
    command().backup(file, false, NO_UPLOAD);
    sent.join();
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));

    sent = responds("200 OK", Arrays.copyOf(backup(300_000), 250_000));
    assertThatThrownBy(() -> command().backup(file, false, NO_UPLOAD))
        .hasMessageContaining("incomplete");
    sent.join();
    sent = responds("503 No", "{\"message\":\"no leader\"}".getBytes(UTF_8));
    assertThatThrownBy(() -> command().backup(file, false, NO_UPLOAD)).hasMessage("no leader");
    sent.join();

    sent = responds("500 No", "{}".getBytes(UTF_8));
    assertThatThrownBy(() -> command().backup(file, false, NO_UPLOAD))
        .hasMessage("the node responded with status 500: see its log");
    sent.join();

    assertThat(file).hasBinaryContent(first);
    assertThat(dir).isDirectoryNotContaining("glob:**.part");
    command().check(file);
    assertThat(printed.toString(UTF_8)).contains("is an intact backup of 1970");
  }

  @Test
  void the_host_names_of_an_old_backup_cannot_command_the_terminal() {
    RestoreReport.Found node =
        new RestoreReport.Found(
            new NodeId("n".repeat(25)), "web\u001b[2J\nforged", false, Optional.of("no\rroute"));
    String text =
        RestoreText.of(
            new RestoreReport("m:2377", 0, 0, 0, false, List.of(node), List.of()), Instant.EPOCH);

    assertThat(text).contains("web").doesNotContain("\u001b", "\r", "\nforged");
  }

  @Test
  void a_restore_and_its_rehearsal_name_the_images_that_a_backup_lacks() {
    RestoreReport report =
        EngineJson.api()
            .fromJson(
                """
                {"Images":[{"Name":"new","Services":["shop_web"]},{"Name":"old","Stacks":["shop"]}]}
                """,
                RestoreReport.class);
    RestoreReport ofOlderNode = EngineJson.api().fromJson("{}", RestoreReport.class);

    assertThat(
            List.of(
                RestoreText.of(report, Instant.EPOCH),
                RestoreText.ofRehearsal(report, Instant.EPOCH)))
        .allSatisfy(text ->
            assertThat(text)
                .contains("  new: shop_web\n  old: earlier revisions of shop\n", "build again"));
    assertThat(RestoreText.of(ofOlderNode, Instant.EPOCH)).doesNotContain("image");
  }

  private void takes(BackupSeries series, int day, String status, byte[] body) throws Exception {
    CompletableFuture<Void> sent = responds(status, body);
    try {
      command().backup(series, Instant.EPOCH.plus(Duration.ofDays(day - 1L)), false, upload);
    } finally {
      sent.join();
    }
  }

  private static String ofDay(int day) {
    return "swarm-new-197001%02dT000000Z.bak".formatted(day);
  }

  @Test
  void a_series_keeps_the_newest_and_a_failed_backup_costs_none() throws Exception {
    Path kept = dir.resolve("kept");
    byte[] whole = backup(100);
    for (int day = 1; day <= 3; day++) {
      takes(new BackupSeries(kept, "new", 2), day, "200 OK", whole);
    }
    assertThat(kept.toFile().list()).containsExactlyInAnyOrder(ofDay(2), ofDay(3));
    assertThat(Files.getPosixFilePermissions(kept))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));

    BackupSeries one = new BackupSeries(kept, "new", 1);
    assertThatThrownBy(() -> takes(one, 4, "200 OK", Arrays.copyOf(whole, 120)))
        .hasMessageContaining("incomplete");
    assertThatThrownBy(() -> takes(one, 5, "503 No", "{\"message\":\"no\"}".getBytes(UTF_8)))
        .hasMessage("no");
    assertThat(kept.toFile().list()).containsExactlyInAnyOrder(ofDay(2), ofDay(3));
  }

  @Test
  void a_series_neither_counts_nor_deletes_damaged_later_or_other_files() throws Exception {
    String lost = ofDay(1).replace("new", "lost");
    Path kept = Files.createDirectory(dir.resolve("kept"));
    byte[] whole = backup(100);
    for (String name : List.of(ofDay(1), ofDay(2), ofDay(9), lost, "before-upgrade.bak")) {
      Files.write(kept.resolve(name), whole);
    }
    Files.write(kept.resolve(ofDay(3)), Arrays.copyOf(whole, 120));
    Files.createSymbolicLink(kept.resolve(ofDay(4)), kept.resolve(ofDay(1)));

    takes(new BackupSeries(kept, "new", 2), 5, "200 OK", whole);

    assertThat(kept.toFile().list())
        .containsExactlyInAnyOrder(
            ofDay(2), ofDay(3), ofDay(4), ofDay(5), ofDay(9), lost, "before-upgrade.bak");
  }

  @Test
  void a_failed_upload_is_not_reported_to_the_swarm_and_the_series_goes_on() throws Exception {
    BackupSeries series = new BackupSeries(dir.resolve("kept"), "new", 1);
    Path program = Files.writeString(dir.resolve("upload"), "#!/bin/sh\ncp \"$1\" \"$0.to\"/\n");
    upload = new Upload(Optional.of(program.toString()));
    byte[] whole = backup(100);

    assertThatThrownBy(() -> takes(series, 1, "200 OK", whole)).hasMessageContaining("cannot run");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    assertThatThrownBy(() -> takes(series, 2, "200 OK", whole))
        .hasMessageContainingAll("is written, but", "ended with status 1")
        .hasFieldOrPropertyWithValue("status", 1);
    assertThat(series.directory().toFile().list()).containsExactly(ofDay(2));
    // The socket answers only once, so an attempt to report prints this.
    assertThat(printed.toString(UTF_8)).doesNotContain("may not count");

    Path elsewhere = Files.createDirectory(dir.resolve("upload.to"));
    takes(series, 3, "200 OK", whole);
    assertThat(elsewhere.resolve(ofDay(3))).hasBinaryContent(whole);
    assertThat(printed.toString(UTF_8)).contains("may not count");
  }

  @Test
  void a_series_is_not_begun_on_a_disk_that_is_not_mounted() {
    assertThatThrownBy(
            () -> new BackupSeries(dir.resolve("mnt/backups"), "new", 2).next(Instant.EPOCH))
        .hasMessageContaining("no such file or directory");
  }

  @Test
  void another_file_is_not_overwritten() {
    assertThatThrownBy(() -> command().backup(dir.resolve("secret"), false, NO_UPLOAD))
        .hasMessageContaining("exists and is not a backup");
  }

  @Test
  void a_truncated_file_is_refused_before_the_node_is_asked() throws IOException {
    Path file = Files.write(dir.resolve("backup"), Arrays.copyOf(backup(100), 120));

    assertThatThrownBy(() -> command().restore(file, false, new RestoreCommand()::request))
        .hasMessageContaining("truncated");
  }
}
