package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.node.WholeFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** Reads and writes small files of the host. Writes throw {@link NetworkFailure}. */
final class HostFiles {
  private static final Path IPV4 = Path.of("/proc/sys/net/ipv4");

  private HostFiles() {}

  /** Empty if it cannot be read. */
  static String read(Path file) {
    // Not Files.readString: it reads one byte first, and a sysctl file answers only one read.
    try (InputStream in = Files.newInputStream(file)) {
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      byte[] part = new byte[8192];
      for (int count = in.read(part); count > 0; count = in.read(part)) {
        text.write(part, 0, count);
      }
      return text.toString(StandardCharsets.UTF_8);
    } catch (IOException _) {
      return "";
    }
  }

  /** Atomically replaces a world-readable file. Returns whether the content has changed. */
  static boolean replace(Path file, String text) {
    if (Files.exists(file) && read(file).equals(text)) {
      return false;
    }
    try {
      WholeFile.replace(file, text.getBytes(StandardCharsets.UTF_8), WholeFile.PUBLIC);
      return true;
    } catch (IOException e) {
      throw new NetworkFailure("cannot write " + file + ": " + e, e);
    }
  }

  static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new NetworkFailure("cannot delete " + file + ": " + e, e);
    }
  }

  /** Returns the pid file's process. Pids are reused, so its command line must name the file. */
  static Optional<ProcessHandle> process(Path pidFile) {
    return Optional.of(read(pidFile).strip())
        .filter(pid -> pid.matches("[0-9]{1,9}"))
        .map(Long::parseLong)
        .filter(pid -> commandLine(pid).contains("--pid-file=" + pidFile))
        .flatMap(ProcessHandle::of);
  }

  static String commandLine(long pid) {
    return read(Path.of("/proc", String.valueOf(pid), "cmdline"));
  }

  /** A setting below {@code net.ipv4}, by its path; empty if there is none. */
  static String setting(String name) {
    return read(IPV4.resolve(name)).strip();
  }

  /** Writes a setting of the kernel, and notes its old value for {@code waggle clean}. */
  static void change(Path setting, String old, String value) throws IOException {
    Path undoFile = KernelLock.DIRECTORY.resolve("settings");
    if (setting.startsWith("/proc/sys") && !setting.toString().contains("/" + Devices.BRIDGES)) {
      Files.writeString(
          undoFile,
          setting + " " + old + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
    Files.writeString(setting, value);
  }

  /** Changes a setting below {@code net.ipv4}, unless its device is gone. */
  static void set(String name, String value) {
    String current = setting(name);
    try {
      if (!current.isEmpty() && !current.equals(value)) {
        change(IPV4.resolve(name), current, value);
      }
    } catch (IOException e) {
      throw new NetworkFailure(
          "cannot change the kernel's setting: sysctl net/ipv4/" + name + "=" + value, e);
    }
  }
}
