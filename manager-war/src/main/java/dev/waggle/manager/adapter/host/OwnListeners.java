package dev.waggle.manager.adapter.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the TCP addresses on which this process listens, from {@code /proc}. */
public final class OwnListeners {
  /** Address, port and inode of a socket in the state LISTEN. */
  private static final Pattern LISTENING =
      Pattern.compile(" *\\d+: (\\p{XDigit}+):(\\p{XDigit}{4}) \\S+ 0A (?:\\S+ +){5}(\\d+) .*");

  private static final Path SELF = Path.of("/proc/self");
  private static final int WORD_DIGITS = 8;

  private OwnListeners() {}

  /**
   * One listening socket.
   *
   * @param descriptor its link below {@code /proc}
   * @param socket the target of that link
   */
  public record Listener(InetSocketAddress address, Path descriptor, String socket) {
    /** Whether the socket is still open. Costs one system call. */
    public boolean isOpen() {
      try {
        return Files.readSymbolicLink(descriptor).toString().equals(socket);
      } catch (IOException _) {
        return false;
      }
    }
  }

  /** Returns the current listeners. Blocks briefly. */
  public static List<Listener> list() {
    try {
      Map<String, Path> fds = descriptors();
      List<Listener> result = new ArrayList<>();
      for (Path table : List.of(SELF.resolve("net/tcp"), SELF.resolve("net/tcp6"))) {
        for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
          Matcher socket = LISTENING.matcher(line);
          String name = socket.matches() ? "socket:[" + socket.group(3) + "]" : "";
          Path descriptor = fds.get(name);
          if (descriptor != null) {
            int port = Integer.parseInt(socket.group(2), 16);
            result.add(
                new Listener(
                    new InetSocketAddress(address(socket.group(1)), port), descriptor, name));
          }
        }
      }
      return result;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + SELF + ": " + e.getMessage(), e);
    }
  }

  private static Map<String, Path> descriptors() throws IOException {
    Map<String, Path> targets = new HashMap<>();
    try (DirectoryStream<Path> links = Files.newDirectoryStream(SELF.resolve("fd"))) {
      for (Path link : links) {
        try {
          targets.put(Files.readSymbolicLink(link).toString(), link);
        } catch (IOException _) {
          continue;
        }
      }
    }
    return targets;
  }

  /** The kernel prints an address as 32-bit words in native byte order. */
  private static InetAddress address(String hex) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < hex.length(); at += WORD_DIGITS) {
      bytes.putInt(Integer.parseUnsignedInt(hex, at, at + WORD_DIGITS, 16));
    }
    return InetAddress.getByAddress(bytes.array());
  }
}
