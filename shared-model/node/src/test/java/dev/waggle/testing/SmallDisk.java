package dev.waggle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.node.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assumptions;

/** A file system of a few hundred kilobytes in memory, which can really be full. */
public final class SmallDisk implements AutoCloseable {
  private final Path mount;
  private final Path filler;
  private volatile boolean filling;
  private Thread taker;

  private SmallDisk(Path mount) {
    this.mount = mount;
    this.filler = mount.resolve("filler");
  }

  /** Mounts a tmpfs of this size, or skips the test if mounting is not allowed. */
  public static SmallDisk mount(Path dir, int kilobytes) throws IOException {
    Files.createDirectories(dir);
    boolean mounted = run("mount", "-t", "tmpfs", "-o", "size=" + kilobytes + "k", "tmpfs", dir);
    Assumptions.assumeTrue(mounted, "a file system can be mounted only by root");
    return new SmallDisk(dir);
  }

  private static boolean run(Object... words) {
    String[] command = new String[words.length];
    for (int i = 0; i < words.length; i++) {
      command[i] = words[i].toString();
    }
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getInputStream().readAllBytes();
      assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
      return process.exitValue() == 0;
    } catch (IOException _) {
      return false; // no such program
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  public Path path() {
    return mount;
  }

  /** Leaves nothing free. */
  public void fill() throws IOException {
    byte[] page = new byte[4096];
    try (var out = Files.newOutputStream(filler)) {
      while (true) {
        out.write(page);
      }
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("No space left on device");
    }
  }

  /** No file can be created any more. */
  public void useUpInodes() {
    useUpInodes(100);
  }

  /** Limits the disk to {@code total} inodes, including those in use, and uses them up. */
  public void useUpInodes(int total) {
    assertThat(run("mount", "-o", "remount,nr_inodes=" + total, mount)).isTrue();
    try {
      for (int i = 0; ; i++) {
        Files.createFile(mount.resolve("inode-" + i));
      }
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("No space left on device");
    }
  }

  /** Fills the disk, and keeps taking any released space until {@link #free}. */
  public void keepFull() throws IOException {
    fill();
    filling = true;
    taker = Threads.daemon("disk-filler", this::takeAll);
    taker.start();
  }

  private void takeAll() {
    while (filling) {
      try {
        Files.write(filler, new byte[4096], StandardOpenOption.APPEND);
      } catch (IOException _) {
        LockSupport.parkNanos(200_000);
      }
    }
  }

  private void stopFilling() {
    if (filling) {
      filling = false;
      Threads.join(Duration.ofMinutes(1), taker);
    }
  }

  public void free() throws IOException {
    stopFilling();
    Files.delete(filler);
  }

  @Override
  public void close() {
    stopFilling();
    assertThat(run("umount", "-l", mount)).isTrue();
  }
}
