package dev.waggle.manager.adapter.node;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermissions;

/** The group whose members may use the API socket: {@code waggle.socket.group}. */
public final class SocketGroup {
  private SocketGroup() {}

  /**
   * @param name of a group, or its number
   * @throws DataDirectoryRefused if there is no such group
   */
  public static GroupPrincipal named(String name) {
    try {
      return FileSystems.getDefault()
          .getUserPrincipalLookupService()
          .lookupPrincipalByGroupName(name);
    } catch (IOException e) {
      throw new DataDirectoryRefused(
          "the socket's group " + name + " does not exist: create it with groupadd " + name, e);
    }
  }

  /** Lets the group pass through the data directory, but not list it. */
  static void allowTraversal(GroupPrincipal group, Path dataDirectory) {
    try {
      Files.setAttribute(dataDirectory, "posix:group", group);
      Files.setPosixFilePermissions(dataDirectory, PosixFilePermissions.fromString("rwx--x---"));
    } catch (IOException e) {
      throw new DataDirectoryRefused(
          "cannot give the socket to the group %1$s (%2$s): run usermod -aG %1$s %3$s and restart"
              .formatted(
                  group.getName(), DataDirectoryCheck.reason(e), System.getProperty("user.name")),
          e);
    }
  }
}
