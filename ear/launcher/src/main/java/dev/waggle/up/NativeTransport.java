package dev.waggle.up;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Keeps Netty's native library, without which a node has no socket, on the JVM's library path.
 * Netty would unpack it at each start, but the disk may be full by then, and {@code /dev/shm} is
 * often mounted {@code noexec}.
 */
final class NativeTransport {
  private static final Path DIRECTORY = RunDirectory.APPLICATIONS.resolve("native");

  private NativeTransport() {}

  /** Extracts the library from an unpacked WAR, if present. Writes only files that differ. */
  static void install(Path war, Path data) {
    Path directory = data.resolve(DIRECTORY);
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(
            war.resolve("WEB-INF/lib"), "netty-transport-native-epoll-*.jar")) {
      for (Path jar : jars) {
        unpack(jar, directory);
      }
    } catch (NoSuchFileException _) {
      // This WAR has no libraries.
    } catch (IOException _) {
      discard(directory);
    }
  }

  private static void unpack(Path jar, Path directory) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().filter(one -> one.getName().endsWith(".so")).toList()) {
        Path file = directory.resolve(Path.of(entry.getName()).getFileName());
        byte[] library = zip.getInputStream(entry).readAllBytes();
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), library)) {
          Files.createDirectories(directory);
          Files.write(file, library);
        }
      }
    }
  }

  /** A partly written library would crash the JVM. If it is missing, Netty unpacks its own. */
  private static void discard(Path directory) {
    try {
      RunDirectory.delete(directory);
    } catch (IOException e) {
      throw new CannotStart("cannot delete " + directory + ": " + e);
    }
  }
}
