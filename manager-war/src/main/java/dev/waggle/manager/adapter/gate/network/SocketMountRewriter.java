package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.node.SharedSocket;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Shows a container's symlinks to the node's socket as the mounts that its user asked for. Tools
 * copy these mounts from their own container to new ones, where the gate replaces them again.
 */
final class SocketMountRewriter {
  private SocketMountRewriter() {}

  /** Changes an inspected or listed container, and returns whether it has links. */
  static boolean rewrite(Map<String, @Nullable Object> container, SharedSocket socket) {
    String label =
        JsonTree.text(container, "Labels", SharedSocket.LABEL)
            + JsonTree.text(container, "Config", "Labels", SharedSocket.LABEL);
    if (label.isEmpty()) {
      return false;
    }
    List<String> links = List.of(label.split(","));
    Map<String, Object> requested = Map.of("Type", "bind", "Source", socket.engine().toString());
    Map<String, @Nullable Object> host = JsonTree.object(container.get("HostConfig"));
    if (replace(host, "Target", links, requested, socket)) {
      container.put("HostConfig", host);
    }
    Map<String, Object> mounted = new TreeMap<>(requested);
    mounted.putAll(Map.of("Mode", "", "RW", true, "Propagation", "rprivate"));
    return replace(container, "Destination", links, mounted, socket);
  }

  /**
   * @param targetField the name of the field that holds a mount's target
   */
  private static boolean replace(
      Map<String, @Nullable Object> owner,
      String targetField,
      List<String> links,
      Map<String, Object> fields,
      SharedSocket socket) {
    List<@Nullable Object> mounts = new ArrayList<>(JsonTree.list(owner.get("Mounts")));
    // Require the real mount: with a faked label, a copy of the container would get the socket.
    if (!mounts.removeIf(
        mount ->
            JsonTree.text(mount, targetField).equals(SharedSocket.LINK_DIR)
                && isSocketDirectory(JsonTree.text(mount, "Source"), socket))) {
      return false;
    }
    for (String link : links) {
      Map<String, Object> mount = new TreeMap<>(fields);
      mount.put(targetField, link);
      mounts.add(mount);
    }
    owner.put("Mounts", mounts);
    return true;
  }

  private static boolean isSocketDirectory(String source, SharedSocket socket) {
    try {
      return SharedSocket.isSame(source, socket.directory());
    } catch (InvalidPathException _) {
      return false;
    }
  }
}
