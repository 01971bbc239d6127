package dev.waggle.agent.adapter.engine.docker.translate;

import com.github.dockerjava.api.model.DockerObjectAccessor;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates a spec's mounts and translates them to docker-java's types. */
public final class MountTranslator {
  private MountTranslator() {}

  /** Throws a fatal failure with Docker's message if the mount is invalid. */
  static void validate(Mount mount) {
    String target = mount.target().orElse("");
    String source = mount.source().orElse("");
    if (!target.startsWith("/")) {
      throw invalid("invalid mount target, must be an absolute path: " + target);
    }
    switch (type(mount)) {
      case BIND -> {
        if (!source.startsWith("/")) {
          throw invalid("invalid bind mount source, must be an absolute path: " + source);
        }
      }
      case VOLUME -> {
        if (source.startsWith("/")) {
          throw invalid("invalid volume mount source, must not be an absolute path: " + source);
        }
      }
      case TMPFS -> {
        if (!source.isEmpty()) {
          throw invalid("invalid tmpfs source, source must be empty");
        }
      }
      case NPIPE -> {
        if (source.isEmpty()) {
          throw invalid("invalid npipe source, source must not be empty");
        }
      }
      case CLUSTER -> {} // a bind by the time the container is created
      case IMAGE -> throw invalid("invalid mount type: " + type(mount).apiName());
    }
  }

  static com.github.dockerjava.api.model.Mount translate(Mount mount) {
    var translated =
        new com.github.dockerjava.api.model.Mount()
            .withTarget(mount.target().orElse(""))
            .withType(com.github.dockerjava.api.model.MountType.valueOf(type(mount).name()));
    mount.source().filter(s -> !s.isEmpty()).ifPresent(translated::withSource);
    mount.readOnly().ifPresent(translated::withReadOnly);
    setRaw(translated, "Consistency", mount.consistency());
    setRaw(translated, "BindOptions", mount.bindOptions().map(MountTranslator::bind));
    setRaw(translated, "VolumeOptions", mount.volumeOptions().map(MountTranslator::volume));
    setRaw(translated, "TmpfsOptions", mount.tmpfsOptions().map(MountTranslator::tmpfs));
    return translated;
  }

  /**
   * Returns a bind that may create its source in the {@code source:target:options} syntax, for
   * which every engine creates it. A new directory has no submounts, so the options for those are
   * moot.
   */
  static Optional<String> creatingBind(Mount mount) {
    var options = mount.bindOptions().orElse(null);
    String source = mount.source().orElse("");
    String target = mount.target().orElse("");
    if (type(mount) != MountType.BIND
        || options == null
        || !options.createMountpoint().orElse(false)
        || (source + target).contains(":")) {
      return Optional.empty();
    }
    String propagation =
        options.propagation().filter(mode -> !mode.isEmpty()).map(mode -> "," + mode).orElse("");
    return Optional.of(source + ":" + target + (mount.isWritable() ? ":rw" : ":ro") + propagation);
  }

  /** A file of this host that the container can only read. */
  public static com.github.dockerjava.api.model.Mount file(Path source, String target) {
    return new com.github.dockerjava.api.model.Mount()
        .withType(com.github.dockerjava.api.model.MountType.BIND)
        .withSource(source.toString())
        .withTarget(target)
        .withReadOnly(true);
  }

  /**
   * Like {@link #file}, for a secret or config. From engine 25 on, binds are recursively read-only
   * and keep {@code noexec} from the host's {@code /run}. A non-recursive one clears it.
   */
  static com.github.dockerjava.api.model.Mount payload(Path source, String target) {
    var mount = file(source, target);
    setRaw(mount, "BindOptions", Optional.of(Map.of("ReadOnlyNonRecursive", true)));
    return mount;
  }

  /**
   * Returns a read-only bind that gets the container's SELinux label at each start. Only the {@code
   * source:target:options} syntax can request that.
   */
  static String labelledFile(Path source, String target) {
    if (target.contains(":")) {
      throw invalid(
          "with SELinux the target of a secret or config cannot contain a colon: rename " + target);
    }
    return source + ":" + target + ":ro,Z";
  }

  /** Sets a JSON field that docker-java's classes lack or support only in part. */
  static void setRaw(
      com.github.dockerjava.api.model.DockerObject object, String name, Optional<?> value) {
    value.ifPresent(v -> DockerObjectAccessor.overrideRawValue(object, name, v));
  }

  private static Map<String, Object> bind(dev.waggle.model.spec.volume.BindOptions options) {
    Map<String, Object> fields = new LinkedHashMap<>();
    put(fields, "Propagation", options.propagation());
    put(fields, "NonRecursive", options.nonRecursive());
    put(fields, "CreateMountpoint", options.createMountpoint());
    put(fields, "ReadOnlyNonRecursive", options.readOnlyNonRecursive());
    put(fields, "ReadOnlyForceRecursive", options.readOnlyForceRecursive());
    return fields;
  }

  private static Map<String, Object> volume(dev.waggle.model.spec.volume.VolumeOptions options) {
    Map<String, Object> fields = new LinkedHashMap<>();
    put(fields, "NoCopy", options.noCopy());
    put(fields, "Labels", options.labels());
    put(fields, "Subpath", options.subpath());
    Optional<Driver> driver = options.driverConfig();
    Map<String, Object> config = new HashMap<>();
    put(config, "Name", driver.flatMap(Driver::name));
    // Without it the engine makes a volume whose options are null instead of empty.
    config.put("Options", driver.flatMap(Driver::options).orElse(Map.of()));
    fields.put("DriverConfig", config);
    return fields;
  }

  private static Map<String, Object> tmpfs(dev.waggle.model.spec.volume.TmpfsOptions options) {
    Map<String, Object> fields = new LinkedHashMap<>();
    put(fields, "SizeBytes", options.sizeBytes());
    put(fields, "Mode", options.mode());
    put(fields, "Options", options.options().filter(o -> !o.equals(List.of())));
    return fields;
  }

  private static void put(Map<String, Object> fields, String name, Optional<?> value) {
    value.ifPresent(v -> fields.put(name, v));
  }

  private static MountType type(Mount mount) {
    return mount
        .kind()
        .orElseThrow(() -> invalid("invalid mount type: " + mount.type().orElse("")));
  }

  private static EngineFailure invalid(String text) {
    return EngineFailure.fatal(text);
  }
}
