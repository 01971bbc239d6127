package dev.waggle.agent.adapter.engine.docker.move;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.meta.Sha256;
import dev.waggle.node.Threads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Runs GNU tar and coreutils, without a time limit. A tar does not outlive the agent, because its
 * pipe closes. Thread-safe.
 */
final class Tools {
  /** The name of the top entry in an archive. */
  static final String TOP = "data";

  private static final String TAR =
      "tar --file=- --numeric-owner --blocking-factor=128 --warning=no-timestamp --warning=no-file-ignored";
  private static final String CREATE =
      TAR + " --create --atime-preserve=system --no-unquote --transform=s,^[^/]*," + TOP + ",S";

  /** ACLs go as raw attributes: --acls stores user names, which have other ids on the target. */
  private static final String ATTRIBUTES =
      " --xattrs --xattrs-include=* --xattrs-exclude=security.selinux --xattrs-exclude=btrfs.*";

  private static final int MAX_ERROR_BYTES = 2_000;

  /** Feeds or reads a program. */
  @FunctionalInterface
  interface Pipe<T> {
    void use(T end) throws IOException;
  }

  private final Set<Process> running = new HashSet<>();
  private boolean isCancelled;

  static void requireGnuTar() {
    if (Programs.find("tar").isEmpty()
        || !Programs.run("tar --sort=name --version").out().contains("GNU tar")) {
      throw EngineFailure.fatal("a move needs GNU tar 1.28 or newer: install it");
    }
  }

  /** Ignores errors, because running tasks delete files while du counts. */
  long diskUsage(Path path) throws IOException {
    Process du =
        start(command("du -sxk", path.toString()).redirectError(ProcessBuilder.Redirect.DISCARD));
    try (InputStream out = du.getInputStream()) {
      return Long.parseLong(
              "0" + new String(out.readAllBytes(), StandardCharsets.UTF_8).split("\\s", 2)[0])
          << 10;
    } finally {
      end(du);
    }
  }

  void pack(Path path, Pipe<InputStream> reader) throws IOException {
    create(ATTRIBUTES + " --format=posix --sparse", path, reader);
  }

  /** The directory must be new and private. Only then does tar keep any archive inside it. */
  void unpack(Path directory, Pipe<OutputStream> writer) throws IOException {
    run(
        command(
            TAR + ATTRIBUTES + " --extract --same-permissions --no-unquote -C",
            directory.toString()),
        tar -> {
          try (OutputStream archive = tar.getOutputStream()) {
            writer.use(archive);
          }
        });
  }

  /**
   * Hashes names, contents, owners, modes, links, and times in seconds. File systems differ in
   * holes, in finer times and in the order of attributes, so this archive has none of them.
   */
  String digest(Path path) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    create(
        " --format=gnu --sort=name",
        path,
        archive -> {
          byte[] buffer = new byte[64 << 10];
          for (int count = archive.read(buffer); count >= 0; count = archive.read(buffer)) {
            digest.update(buffer, 0, count);
          }
        });
    return HexFormat.of().formatHex(digest.digest());
  }

  /** Syncs the path's file system, which is much faster than an fsync of each file. */
  void sync(Path path) throws IOException {
    run(command("sync -f", path.toString()), _ -> {});
  }

  /** Does both at once: one waits for the disk, and the other for the CPU. */
  String syncAndDigest(Path path) throws IOException {
    StringBuilder digest = new StringBuilder();
    run(command("sync -f", String.valueOf(path.getParent())), _ -> digest.append(digest(path)));
    return digest.toString();
  }

  /** Unlike Java, rm deletes a tree of any depth. */
  void delete(Path path) throws IOException {
    run(command("rm -rf", path.toString()), _ -> {});
  }

  /** Kills the running programs, and starts no more. */
  synchronized void cancel() {
    isCancelled = true;
    running.forEach(process -> process.toHandle().destroyForcibly());
  }

  private void create(String options, Path path, Pipe<InputStream> reader) throws IOException {
    run(
        command(
            CREATE + options + " -C",
            String.valueOf(path.getParent()),
            "--",
            String.valueOf(path.getFileName())),
        tar -> reader.use(tar.getInputStream()));
  }

  private static ProcessBuilder command(String words, String... arguments) {
    return Programs.builder(
        Stream.concat(Stream.of(words.split(" ")), Stream.of(arguments)).toList());
  }

  private void run(ProcessBuilder command, Pipe<Process> pipe) throws IOException {
    Process process = start(command);
    CompletableFuture<String> error =
        CompletableFuture.supplyAsync(
            () -> firstError(process), Threads.perTask("waggle-agent-move-errors"));
    try {
      pipe.use(process);
      int status = process.onExit().join().exitValue();
      if (status != 0 || !error.join().isEmpty()) {
        throw new IOException(command.command().getFirst() + " ended with status " + status);
      }
    } catch (IOException e) {
      process.toHandle().destroyForcibly();
      throw error.join().isEmpty() ? e : new IOException(error.join(), e);
    } finally {
      end(process);
    }
  }

  /** Any message ends the program: tar goes on after errors, and only warns of a lost attribute. */
  private static String firstError(Process process) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (InputStream errors = process.getErrorStream()) {
      for (int next = errors.read(); next >= 0; next = errors.read()) {
        if (next == '\n' || line.size() == MAX_ERROR_BYTES) {
          process.toHandle().destroyForcibly();
          break;
        }
        line.write(next);
      }
      return line.toString(StandardCharsets.UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private synchronized Process start(ProcessBuilder command) throws IOException {
    if (isCancelled) {
      throw new IOException("the move was cancelled");
    }
    Process process = command.start();
    running.add(process);
    return process;
  }

  private void end(Process process) {
    process.destroyForcibly().onExit().join();
    synchronized (this) {
      running.remove(process);
    }
  }
}
