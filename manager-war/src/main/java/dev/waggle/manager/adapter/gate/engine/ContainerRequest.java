package dev.waggle.manager.adapter.gate.engine;

import static dev.waggle.manager.adapter.gate.http.JsonTree.list;
import static dev.waggle.manager.adapter.gate.http.JsonTree.object;
import static dev.waggle.manager.adapter.gate.http.JsonTree.text;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.SharedSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request to make a container that asks for the engine's socket, with this node's in its place,
 * see {@link SharedSocket}.
 *
 * @param asked the request's body as it came
 * @param body the new one
 * @param links where the container is to have links, once it is made
 */
record ContainerRequest(byte[] asked, byte[] body, List<String> links) {
  /** Empty for one that has nothing to do with the socket: the engine gets it as it is. */
  static Optional<ContainerRequest> of(byte[] json, SharedSocket socket) {
    try {
      Map<String, @Nullable Object> container = object(EngineJson.api().fromJson(json, Map.class));
      Mounts mounts = new Mounts(container, socket);
      List<String> links = mounts.isChanged() ? mounts.links() : linksBefore(container, mounts);
      return mounts.isChanged() || !links.isEmpty()
          ? Optional.of(new ContainerRequest(json, EngineJson.api().toJsonBytes(container), links))
          : Optional.empty();
    } catch (MalformedJsonException | IllegalArgumentException e) {
      return Optional.empty(); // the engine says what is wrong with it
    }
  }

  /** Some tools recreate a container from what the engine tells of the old one. */
  private static List<String> linksBefore(Map<String, @Nullable Object> container, Mounts mounts) {
    return object(container.get("Labels")).get(SharedSocket.LABEL) instanceof String links
            && mounts.targets().contains(SharedSocket.INSIDE)
        ? List.of(links.split(","))
        : List.of();
  }

  /** The mounts of a container, in both forms that a request can have them. */
  private static final class Mounts {
    private final SharedSocket socket;
    private final boolean readOnly;
    private final boolean startsWithTheEngine;
    private final List<String> targets = new ArrayList<>();
    private final List<String> links = new ArrayList<>();
    private final List<Object> mounts = new ArrayList<>();
    private boolean changed;

    /** Changes the container if it asks for the socket. */
    Mounts(Map<String, @Nullable Object> container, SharedSocket socket) {
      this.socket = socket;
      Map<String, @Nullable Object> host = object(container.get("HostConfig"));
      this.readOnly = Boolean.TRUE.equals(host.get("ReadonlyRootfs"));
      Object restart = object(host.get("RestartPolicy")).getOrDefault("Name", "");
      this.startsWithTheEngine = !List.of("", "no").contains(restart);
      List<?> askedBinds = list(host.get("Binds"));
      List<?> askedMounts = list(host.get("Mounts"));
      askedBinds.forEach(bind -> targets.add(part(bind, 1)));
      askedMounts.forEach(mount -> targets.add(text(mount, "Target")));
      targets.addAll(object(host.get("Tmpfs")).keySet());
      targets.addAll(object(container.get("Volumes")).keySet());

      List<Object> binds = new ArrayList<>();
      for (Object mount : askedMounts) {
        boolean bind = text(mount, "Type").equals("bind");
        take(bind ? text(mount, "Source") : "", text(mount, "Target"), mount, mounts);
      }
      for (Object bind : askedBinds) {
        take(part(bind, 0), part(bind, 1), bind, binds);
      }
      if (!links.isEmpty()) {
        mounts.add(mount(socket.directory(), SharedSocket.INSIDE));
        Map<String, @Nullable Object> labels = object(container.get("Labels"));
        labels.put(SharedSocket.LABEL, String.join(",", links));
        container.put("Labels", labels);
      }
      if (changed) {
        host.put("Binds", binds);
        host.put("Mounts", mounts);
        container.put("HostConfig", host);
      }
    }

    private void take(String source, String target, Object asked, List<Object> kept) {
      boolean takesLink = SharedSocket.takesLink(target, targets, readOnly);
      // After a reboot the engine starts its containers before there is a socket of the node's.
      if (!socket.isAskedFor(source) || !takesLink && startsWithTheEngine) {
        kept.add(asked);
        return;
      }
      changed = true;
      if (takesLink) {
        links.add(target);
      } else {
        mounts.add(mount(socket.file(), target));
      }
    }

    boolean isChanged() {
      return changed;
    }

    List<String> links() {
      return links;
    }

    List<String> targets() {
      return targets;
    }

    private static Map<String, Object> mount(Path source, String target) {
      return Map.of(
          "Type", "bind", "Source", source.toString(), "Target", target, "ReadOnly", true);
    }

    /** Of {@code source:target:options}. */
    private static String part(@Nullable Object bind, int index) {
      String[] parts = String.valueOf(bind).split(":", -1);
      return index < parts.length ? parts[index] : "";
    }
  }
}
