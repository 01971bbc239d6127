package dev.waggle.cli.backup;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.ErrorResponse;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.PrivateFile;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.api.BackupPart;
import dev.waggle.model.api.BackupRequest;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.model.spec.Payload;
import dev.waggle.node.LocalHttpExchange;
import dev.waggle.node.WholeFile;
import dev.waggle.node.backup.BackupFile;
import dev.waggle.node.backup.BackupHeader;
import dev.waggle.node.backup.BadBackup;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Writes, checks and restores backup files. */
record Backups(Connection.Local node, Passphrase passphrase, PrintStream out) {
  /** The upload chunk size. Even in base64 it is far below the node's request size limit. */
  private static final int PART_BYTES = 1 << 20;

  /** Longer than the node's own restore timeout, but finite so that a cron job never hangs. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Returns the connection for a backup, a restore or a rejoin. */
  static Connection.Local connect(Path socket) {
    return new Connection.Local(socket, TIMEOUT, Optional.of((_, e) -> failure(socket, e)));
  }

  private static RuntimeException failure(Path socket, Exception cause) {
    if (cause instanceof ErrorResponse error) {
      return Failure.of(error);
    }
    return cause instanceof MalformedJsonException malformed
        ? malformed
        : new Failure(
            "no node answers on %s (%s): start the node and run this as its user, or set --data-dir"
                .formatted(socket, cause.getMessage()));
  }

  /** Nothing is deleted until the new backup is complete and on the disk. */
  void backup(BackupSeries series, Instant now, boolean byUnlockKey, Upload upload) {
    Path file = series.next(now);
    write(file, byUnlockKey);
    try {
      finish(file, upload);
    } finally {
      // Also after a failed upload, or a long outage of the bucket would fill the disk.
      delete(series.surplus(file, Backups::isIntact));
    }
  }

  void backup(Path file, boolean byUnlockKey, Upload upload) {
    write(file, byUnlockKey);
    finish(file, upload);
  }

  private void delete(List<Path> surplus) {
    for (Path old : surplus) {
      try {
        Files.deleteIfExists(old);
      } catch (IOException e) {
        throw Failure.of("the backup is written, but cannot delete " + old, e);
      }
      out.println("Deleted " + old + ".");
    }
  }

  private static boolean isIntact(Path file) {
    try {
      BackupFile.of(mmap(file));
      return true;
    } catch (Failure | BadBackup _) {
      return false;
    }
  }

  /** An earlier backup of that name is replaced only by a complete one that is on the disk. */
  private void write(Path file, boolean byUnlockKey) {
    requireReplaceable(file);
    BackupRequest request =
        new BackupRequest(byUnlockKey ? Optional.empty() : Optional.of(passphrase.readNew()), true);
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    try {
      Path part = PrivateFile.partOf(file);
      part.toFile().deleteOnExit();
      try {
        BackupHeader header = download(request, part);
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        WholeFile.syncDirectory(directory);
        out.printf("Backup of %s is in %s (%d bytes).%n", header.takenAt(), file, Files.size(file));
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (IOException e) {
      throw Failure.of("cannot write " + file, e);
    }
    if (byUnlockKey) {
      out.println("Keep today's unlock key with it, also after a rotation.");
    }
  }

  /** The alerts count a backup only when it is where the operator wants it. */
  private void finish(Path file, Upload upload) {
    upload.send(file);
    confirm()
        .ifPresent(why ->
            out.println("The swarm's alerts may not count this backup, so take another: " + why));
  }

  /** Reports the backup as saved, and returns any error. */
  private Optional<String> confirm() {
    try {
      node.call("POST", Paths.BACKUP_WRITTEN, "{}");
      return Optional.empty();
    } catch (ErrorResponse e) {
      return Optional.of(e.getMessage());
    } catch (IOException _) {
      return Optional.of("no node answers on " + node.socket());
    }
  }

  /** Refuses to overwrite anything but a backup, in case the file name was mistyped. */
  private static void requireReplaceable(Path file) {
    if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (Files.isDirectory(file)) {
      throw new Failure(file + " is a directory: name a file, or add --keep N");
    }
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        || !BackupHeader.hasMagic(mmap(file))) {
      throw new Failure(file + " exists and is not a backup: name another file");
    }
  }

  private BackupHeader download(BackupRequest request, Path part) throws IOException {
    try (FileChannel channel = PrivateFile.create(part);
        LocalHttpExchange response = node.stream(Paths.BACKUP, request)) {
      OutputStream to = Channels.newOutputStream(channel);
      for (byte[] bytes = next(response); bytes.length > 0; bytes = next(response)) {
        to.write(bytes);
      }
      channel.force(true);
    }
    try {
      return BackupFile.of(mmap(part)).header();
    } catch (BadBackup _) {
      throw incomplete();
    }
  }

  private byte[] next(LocalHttpExchange response) {
    try {
      if (response.status() != 200) {
        throw failure(node.socket(), ErrorResponse.of(response.answer()));
      }
      return response.read();
    } catch (IOException _) {
      throw incomplete();
    }
  }

  private Failure incomplete() {
    return new Failure(
        "the response on " + node.socket() + " was incomplete or took too long: try again");
  }

  void check(Path file) throws BadBackup {
    BackupFile backup = BackupFile.of(mmap(file));
    backup.check(secret(backup));
    out.printf("%s is an intact backup of %s.%n", file, backup.header().takenAt());
  }

  void restore(Path file, boolean rehearse, Function<String, RestoreRequest> request)
      throws BadBackup {
    ByteBuffer bytes = mmap(file);
    BackupFile backup = BackupFile.of(bytes);
    String secret = secret(backup);
    while (bytes.hasRemaining()) {
      int offset = bytes.position();
      byte[] part = new byte[Math.min(PART_BYTES, bytes.remaining())];
      bytes.get(part);
      node.post(
          Paths.RESTORE_PARTS,
          new BackupPart(bytes.limit(), offset, Optional.of(Payload.owning(part))));
    }
    byte[] answer = node.post(rehearse ? Paths.REHEARSE : Paths.RESTORE, request.apply(secret));
    RestoreReport report = EngineJson.api().fromJson(answer, RestoreReport.class);
    Instant takenAt = backup.header().takenAt();
    out.print(
        rehearse ? RestoreText.ofRehearsal(report, takenAt) : RestoreText.of(report, takenAt));
  }

  private String secret(BackupFile backup) {
    return passphrase.read(backup.header().byUnlockKey() ? "Unlock key" : "Passphrase");
  }

  /** Maps the file, because a backup may be larger than the heap. */
  private static ByteBuffer mmap(Path file) {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new Failure(file + " is not a regular file: name the backup");
    }
    try (FileChannel channel = FileChannel.open(file)) {
      return channel.map(
          FileChannel.MapMode.READ_ONLY, 0, Math.min(channel.size(), Integer.MAX_VALUE));
    } catch (IOException e) {
      throw Failure.of("cannot read " + file, e);
    }
  }
}
