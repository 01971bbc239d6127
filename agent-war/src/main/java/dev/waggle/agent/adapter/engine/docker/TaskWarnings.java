package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.CreateContainerCmd;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerSpecTranslator;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.service.Limit;
import dev.waggle.model.spec.service.ResourceRequirements;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import dev.waggle.model.spec.volume.VolumeOptions;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.ReportLimits;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Warns of task settings that the engine accepts but ignores. A label of the container keeps the
 * warning, so that the task shows it also if the node restarts before it runs.
 */
final class TaskWarnings {
  private static final Logger LOG = System.getLogger(TaskWarnings.class.getName());

  /** The key ends with the task id, because a committed image inherits the container's labels. */
  private static final String LABEL = "dev.waggle.warning.";

  private final AssignedTask task;
  private final TaskSpec spec;
  private final EngineQueries engine;
  private final List<String> warnings = new ArrayList<>();

  private TaskWarnings(AssignedTask task, EngineQueries engine) {
    this.task = task;
    this.spec = task.spec();
    this.engine = engine;
  }

  /**
   * Adds the warning, if there is one, to a request that is filled in already.
   *
   * @param info the engine's last answer to {@code /info}
   */
  static void addLabel(
      AssignedTask task,
      CreateContainerCmd request,
      EngineQueries engine,
      Optional<JsonNode> info) {
    TaskWarnings checker = new TaskWarnings(task, engine);
    checker.spec.containerOrEmpty().mountsOrEmpty().forEach(checker::checkVolume);
    checker.checkVersion();
    checker.checkPorts();
    info.ifPresent(checker::checkLimits);
    if (!checker.warnings.isEmpty()) {
      String text = ReportLimits.text("warning: " + String.join("; ", checker.warnings));
      LOG.log(Level.WARNING, "task {0}: {1}", ContainerName.of(task), text);
      Map<String, String> labels = new TreeMap<>(Objects.requireNonNull(request.getLabels()));
      labels.put(LABEL + task.id(), text);
      request.withLabels(labels);
    }
  }

  /** Reads the warning from a container's inspect response. */
  static Optional<String> of(JsonNode container) {
    JsonNode labels = container.path("Config").path("Labels");
    String task = labels.path(ContainerName.TASK_LABEL).asText("");
    return Optional.ofNullable(labels.path(LABEL + task).textValue());
  }

  /** Names keys only: the value of an option may be a password. */
  private void checkVolume(Mount mount) {
    String name = mount.source().orElse("");
    Optional<VolumeOptions> requested = mount.volumeOptions();
    Map<String, String> options =
        requested.flatMap(VolumeOptions::driverConfig).flatMap(Driver::options).orElse(Map.of());
    Map<String, String> labels =
        new TreeMap<>(requested.flatMap(VolumeOptions::labels).orElse(Map.of()));
    labels.remove(Labels.STACK); // added by stack deploy, not by the user
    labels.remove(Label.VOLUMES.key()); // managers read it from the spec
    if (!mount.kind().equals(Optional.of(MountType.VOLUME))
        || name.isEmpty()
        || (options.isEmpty() && labels.isEmpty())) {
      return;
    }
    volume(name)
        .ifPresent(volume -> {
          warnOfMismatch(name, "options", changedOptions(options, volume));
          warnOfMismatch(name, "labels", unmetKeys(labels, volume.path("Labels")));
        });
  }

  /** Ignores a failure: the container create will report a broken volume. */
  private Optional<JsonNode> volume(String name) {
    try {
      return engine.volume(name).filter(TaskWarnings::hasMetadata);
    } catch (EngineFailure _) {
      return Optional.empty();
    }
  }

  /** An engine knows nothing of a plugin's volume that was created through another engine. */
  private static boolean hasMetadata(JsonNode volume) {
    return volume.path("Driver").asText("").equals("local")
        || !volume.path("Options").isEmpty()
        || !volume.path("Labels").isEmpty();
  }

  /** Returns the keys of differing options. A mount without options accepts any. */
  private static Set<String> changedOptions(Map<String, String> requested, JsonNode volume) {
    Set<String> keys = unmetKeys(requested, volume.path("Options"));
    if (!requested.isEmpty()) {
      volume.path("Options").properties().stream()
          .map(Map.Entry::getKey)
          .filter(key -> !requested.containsKey(key))
          .forEach(keys::add);
    }
    return keys;
  }

  private static Set<String> unmetKeys(Map<String, String> requested, JsonNode actual) {
    Set<String> keys = new TreeSet<>(requested.keySet());
    keys.removeIf(key -> Objects.equals(requested.get(key), actual.path(key).textValue()));
    return keys;
  }

  private void warnOfMismatch(String volume, String what, Set<String> keys) {
    if (!keys.isEmpty()) {
      warnings.add(
          "volume %s exists on this node with other %s (%s) and keeps them: use another name, or remove the volume"
              .formatted(volume, what, String.join(", ", keys)));
    }
  }

  private void checkVersion() {
    boolean startInterval =
        spec.containerOrEmpty().healthcheck().flatMap(Healthcheck::startInterval).isPresent();
    if (startInterval && !engine.supportsApi("1.44")) {
      warnings.add("the health check's start interval needs Docker Engine 25 or newer");
    }
    boolean tmpfs =
        spec.containerOrEmpty().mountsOrEmpty().stream()
            .anyMatch(mount -> mount.tmpfsOptions().flatMap(own -> own.options()).isPresent());
    if (tmpfs && !engine.supportsApi("1.46")) {
      warnings.add("the options of a tmpfs need Docker Engine 27 or newer");
    }
  }

  /** Equal published and target ports get no warning: they reserve the port on the node. */
  private void checkPorts() {
    ContainerSpecTranslator translator = new ContainerSpecTranslator(task);
    if (translator.networks().contains("host")
        && translator.hostPorts().stream()
            .anyMatch(port -> port.publishedPortOrZero() != port.targetPortOrZero())) {
      warnings.add("on the network host no port is mapped: connect to the target port");
    }
  }

  private void checkLimits(JsonNode info) {
    Optional<Limit> limits = spec.resources().flatMap(ResourceRequirements::limits);
    warnIfUnsupported(info, "MemoryLimit", limits.flatMap(Limit::memoryBytes), "memory");
    warnIfUnsupported(
        info, "SwapLimit", spec.resources().flatMap(ResourceRequirements::swapBytes), "swap");
    warnIfUnsupported(info, "PidsLimit", limits.flatMap(Limit::pids), "pids");
    if (info.path("CgroupVersion").asText("").equals("2")
        && spec.resources()
            .flatMap(ResourceRequirements::memorySwappiness)
            .filter(percent -> percent >= 0)
            .isPresent()) {
      warnings.add("memory swappiness has no effect with cgroup v2");
    }
  }

  private void warnIfUnsupported(JsonNode info, String feature, Optional<Long> limit, String what) {
    if (limit.filter(amount -> amount >= 0).isPresent() && !info.path(feature).asBoolean(true)) {
      warnings.add("this node's kernel ignores the " + what + " limit: see docker info there");
    }
  }
}
