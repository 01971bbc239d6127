package dev.waggle.manager.adapter.gate.engine;

import static dev.waggle.manager.adapter.gate.http.JsonTree.list;
import static dev.waggle.manager.adapter.gate.http.JsonTree.object;
import static dev.waggle.manager.adapter.gate.http.JsonTree.text;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.node.SharedSocket;
import dev.waggle.node.SocketPlan;
import dev.waggle.node.SocketPlan.Bind;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A rewritten request to create a container. The engine's socket is replaced by this node's ({@link
 * SocketPlan}), and a task's volumes are listed explicitly ({@link TaskVolumes}).
 *
 * @param original the original body
 * @param body the rewritten body
 * @param links the paths at which the new container needs symlinks to the socket
 */
record ContainerRequest(byte[] original, byte[] body, List<String> links) {
  /** The usual path of the socket. Tasks of 0.2 have symlinks, but no label that lists them. */
  private static final String USUAL_LINK = "/var/run/docker.sock";

  /**
   * Rewrites the request. Returns empty if it involves neither the socket nor a task.
   *
   * @param volumeSources the inspected containers, by their entries in {@code VolumesFrom}
   */
  static Optional<ContainerRequest> of(
      byte[] json, SharedSocket socket, Map<String, ?> volumeSources) {
    try {
      return rewrite(json, socket, volumeSources);
    } catch (InvalidPathException _) {
      return Optional.empty(); // the engine reports the invalid path
    }
  }

  private static Optional<ContainerRequest> rewrite(
      byte[] json, SharedSocket socket, Map<String, ?> volumeSources) {
    Map<String, @Nullable Object> container = JsonTree.parse(json);
    Map<String, @Nullable Object> host = object(container.get("HostConfig"));
    List<String> ownTargets = mountsOf(host).stream().map(Bind::target).toList();
    boolean expanded = TaskVolumes.expand(host, volumeSources, ownTargets);
    List<Bind> mounts = mountsOf(host);
    object(container.get("Volumes")).keySet().forEach(target -> mounts.add(new Bind("", target)));
    // Some tools recreate a container from the inspect output of the old one.
    addSocketMounts(
        links(text(container, "Labels", SharedSocket.LABEL), socket, mounts), socket, mounts);
    volumeSources.values().forEach(volumeSource -> inherit(volumeSource, socket, mounts));

    // With a restart policy, the container starts at boot before the node's socket exists.
    boolean atBoot = !List.of("", "no").contains(text(host, "RestartPolicy", "Name"));
    boolean readOnly = Boolean.TRUE.equals(host.get("ReadonlyRootfs"));
    SocketPlan plan = SocketPlan.of(socket, mounts, readOnly, atBoot && !socket.canBeRemounted());
    if (!expanded && plan.equals(SocketPlan.NONE)) {
      return Optional.empty();
    }
    apply(plan, host);
    container.put("HostConfig", host);
    if (!plan.links().isEmpty()) {
      Map<String, @Nullable Object> labels = object(container.get("Labels"));
      labels.put(SharedSocket.LABEL, String.join(",", plan.links()));
      container.put("Labels", labels);
    }
    return Optional.of(
        new ContainerRequest(json, EngineJson.api().toJsonBytes(container), plan.links()));
  }

  private static List<Bind> mountsOf(Map<String, ?> host) {
    List<Bind> mounts = new ArrayList<>();
    for (Object mount : list(host.get("Mounts"))) {
      String source = text(mount, "Type").equals("bind") ? text(mount, "Source") : "";
      mounts.add(Bind.of(source, text(mount, "Target"), text(mount, "BindOptions", "Propagation")));
    }
    for (Object bind : list(host.get("Binds"))) {
      mounts.add(Bind.of(part(bind, 0), part(bind, 1), part(bind, 2)));
    }
    object(host.get("Tmpfs")).keySet().forEach(target -> mounts.add(new Bind("", target)));
    return mounts;
  }

  /** Adds a {@code VolumesFrom} container's symlinks: the engine passes on only its mounts. */
  private static void inherit(
      @Nullable Object volumeSource, SharedSocket socket, List<Bind> mounts) {
    List<Bind> inherited = new ArrayList<>();
    for (Object mount : list(JsonTree.at(volumeSource, "Mounts"))) {
      Bind bind =
          Bind.of(text(mount, "Source"), text(mount, "Destination"), text(mount, "Propagation"));
      inherited.add(bind);
      mounts.add(new Bind("", bind.target(), bind.shared()));
    }
    String label = text(volumeSource, "Config", "Labels", SharedSocket.LABEL);
    addSocketMounts(links(label.isEmpty() ? USUAL_LINK : label, socket, inherited), socket, mounts);
  }

  /** Trusts the label only if the socket's directory is mounted: an image can set labels. */
  private static List<String> links(String label, SharedSocket socket, List<Bind> mounts) {
    boolean hasSocket =
        mounts.stream()
            .filter(mount -> mount.isAt(SharedSocket.LINK_DIR))
            .anyMatch(mount -> SharedSocket.isSame(mount.source(), socket.directory()));
    return hasSocket && !label.isEmpty() ? List.of(label.split(",")) : List.of();
  }

  private static void addSocketMounts(List<String> links, SharedSocket socket, List<Bind> mounts) {
    for (String link : links) {
      if (mounts.stream().noneMatch(mount -> mount.isAt(link))) {
        mounts.add(new Bind(socket.file().toString(), link));
      }
    }
  }

  private static void apply(SocketPlan plan, Map<String, @Nullable Object> host) {
    List<@Nullable Object> binds = new ArrayList<>(list(host.get("Binds")));
    binds.removeIf(bind -> plan.dropped().contains(part(bind, 1)));
    List<@Nullable Object> mounts = new ArrayList<>(list(host.get("Mounts")));
    mounts.removeIf(mount -> plan.dropped().contains(text(mount, "Target")));
    for (Bind bind : plan.added()) {
      mounts.add(
          Map.of(
              "Type", "bind", "Source", bind.source(), "Target", bind.target(), "ReadOnly", true));
    }
    host.put("Binds", binds);
    host.put("Mounts", mounts);
  }

  /** Returns one part of {@code source:target:options}. */
  private static String part(@Nullable Object bind, int index) {
    String[] parts = String.valueOf(bind).split(":", -1);
    return index < parts.length ? parts[index] : "";
  }
}
