package dev.waggle.compose.convert;

import dev.waggle.compose.keys.Scalar;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.WrittenBind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The mounts of one service.
 *
 * @param owner the service's name in the swarm
 * @param files gets a reference for each bind that becomes a config
 */
record Mounts(Conversion stack, Payloads payloads, Binds binds, String owner, List<Body> files) {
  private static final Map<String, String> RECURSION =
      Map.of(
          "disabled", "BindOptions.NonRecursive",
          "writable", "BindOptions.ReadOnlyNonRecursive",
          "readonly", "BindOptions.ReadOnlyForceRecursive");

  List<Body> of(Value service) {
    Map<String, Value> byTarget = new LinkedHashMap<>();
    for (Value mount : service.get("volumes").items()) {
      Value earlier = byTarget.put(mount.text("target"), mount);
      if (earlier != null) {
        stack.warnNoEffect(earlier, "because a later mount has the same target: remove one");
      }
    }
    return Stream.concat(
            byTarget.values().stream().flatMap(mount -> mount(mount).stream()),
            service.get("tmpfs").items().stream().map(this::tmpfs))
        .toList();
  }

  private Optional<Body> mount(Value mount) {
    String type = mount.text("type");
    Stream.of("bind", "volume", "tmpfs")
        .filter(other -> !other.equals(type))
        .forEach(
            other -> stack.warnNoEffect(mount.get(other), "on a mount of another type: remove it"));
    checkTarget(mount, mount.text("target"));
    boolean hasSource = mount.get("source").isPresent();
    if (type.equals("volume")) {
      return Optional.of(volume(mount));
    } else if (type.equals("bind") && hasSource) {
      return bind(mount);
    } else if (type.equals("cluster") && hasSource) {
      return Optional.of(cluster(mount));
    } else if (type.equals("tmpfs") && !hasSource) {
      return Optional.of(mount.body().put("TmpfsOptions", mount.get("tmpfs").json()));
    } else if (stack.isDocker() && type.equals("npipe")) {
      return Optional.of(mount.body());
    }
    stack.error(
        mount, "must have the type volume, bind or cluster with a source, or tmpfs without one");
    return Optional.empty();
  }

  private void checkTarget(Value mount, String target) {
    if (!target.startsWith("/") && !target.startsWith("{{")) {
      stack.warning(mount, "nodes will reject the tasks: start the target with a slash");
    }
  }

  private Body volume(Value mount) {
    String key = mount.text("source");
    if (key.isEmpty()) {
      stack.warnNoEffect(mount.get("volume"), "on an anonymous volume: give it a source");
      return mount.body();
    }
    Value volume = stack.definition("volumes", key, mount);
    Body options = mount.get("volume").body();
    if (Conversion.isExternal(volume)) {
      stack.warnNoEffect(mount.get("volume.labels"), "on what is external: remove it");
    } else {
      stack.countSize(volume.node());
      Map<String, String> labels = mount.get("volume.labels").pairs();
      labels.putAll(stack.labels(volume));
      options.merge(volume.body()).put("Labels", labels);
    }
    return mount.body().put("Source", stack.name(key, volume)).put("VolumeOptions", options);
  }

  /** As in Docker, a deploy creates no cluster volume. A volume group gets no stack prefix. */
  private Body cluster(Value mount) {
    String key = mount.text("source");
    if (key.startsWith("group:")) {
      return mount.body();
    }
    Value volume = stack.definition("volumes", key, mount);
    if (volume.isPresent() && !Conversion.isExternal(volume)) {
      stack.warning(
          volume,
          "a deploy creates no cluster volume, even with x-cluster-spec: run docker volume create, and declare it external");
    }
    return mount.body().put("Source", stack.name(key, volume));
  }

  private Optional<Body> bind(Value mount) {
    Body body = mount.body().put("BindOptions", mount.get("bind").json());
    Optional.ofNullable(RECURSION.get(mount.text("bind.recursive")))
        .ifPresent(field -> body.put(field, true));
    if (ProjectPaths.isAbsolute(mount.text("source"))) {
      binds.add(owner, mount, Optional.empty());
      return Optional.of(body);
    }
    String path = ProjectPaths.resolve("", mount.text("source"));
    boolean mayBeConfig =
        !stack.isDocker() && ProjectPaths.isInside(path) && !binds.staysWritable(path);
    if (mayBeConfig && payloads.bindAsConfig(path, mount).map(files::add).isPresent()) {
      return Optional.empty();
    }
    String directory = stack.project.directory().orElse("");
    if (directory.isEmpty()) {
      stack.error(
          mount,
          "is relative, and pasted text has no directory: "
              + (binds.staysWritable(path) ? "" : "add the file, or ")
              + "use a named volume or an absolute path");
      if (mayBeConfig && path.lastIndexOf('.') > path.lastIndexOf('/') + 1) {
        // It looks like a file, so the console should ask for it.
        stack
            .project
            .reader()
            .file(mount.get("source").node().withText(path), Payloads.MAX_CONFIG_BYTES, false);
      }
    } else if (stack.isDocker()) {
      stack.warning(mount, "must exist on each node: --dialect compose sends or creates it");
    } else {
      stack.warning(mount, WrittenBind.NOT_COPIED);
      body.put("BindOptions.CreateMountpoint", !mount.get("bind.create_host_path").is(false));
    }
    stack.countSize(mount.node(), directory);
    binds.add(owner, mount, Optional.of(path));
    return Optional.of(body.put("Source", ProjectPaths.resolve(directory, path)));
  }

  private Body tmpfs(Value item) {
    String[] parts = item.text().split(":", 2);
    checkTarget(item, parts[0]);
    Body body = Body.of("Type", "tmpfs").put("Target", parts[0]);
    for (String option : (parts.length == 1 ? "" : parts[1]).split(",", ShortForms.MAX_OPTIONS)) {
      String name = option.split("=", 2)[0];
      Node value = item.node().withText(option.substring(option.indexOf('=') + 1));
      switch (name) {
        case "", "rw", "noexec", "nosuid", "nodev" -> {}
        case "ro" -> body.put("ReadOnly", true);
        case "exec" -> body.put("TmpfsOptions.Options", List.of(List.of(name)));
        case "size" ->
            body.put("TmpfsOptions.SizeBytes", stack.reader.read(value, Scalar.BYTES).json());
        case "mode" -> body.put("TmpfsOptions.Mode", stack.reader.read(value, Scalar.MODE).json());
        default ->
            stack.warning(
                item,
                "only the options size, mode, ro and exec have an effect: remove the others, and use mode=1777 in place of uid and gid");
      }
    }
    return body;
  }
}
