package dev.waggle.manager.core.reading.history;

import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which parts of a spec were changed, by name. A value is shown only where it cannot be a secret:
 * replicas, image, role, availability, pinned volumes.
 */
public final class SpecChanges {
  private static final int MAX_PINS = 5;
  private static final int MAX_KEYS = 3;
  private static final int MAX_KEY_LENGTH = 70;

  private final List<String> words = new ArrayList<>();

  private SpecChanges() {}

  public static String service(ServiceSpec before, ServiceSpec after) {
    SpecChanges words = new SpecChanges();
    words.addMode(before, after);
    words.addTask(before.taskTemplateOrEmpty(), after.taskTemplateOrEmpty());
    words.addPart("name", before, after, ServiceSpec::name);
    words.addPart(
        ChangedPart.LABELS + changedKeys(before.labelsOrEmpty(), after.labelsOrEmpty()),
        before,
        after,
        ServiceSpec::labels);
    words.addPart("update config", before, after, ServiceSpec::updateConfig);
    words.addPart("rollback config", before, after, ServiceSpec::rollbackConfig);
    words.addPart("networks", before, after, ServiceSpec::networks);
    words.addPart("endpoint", before, after, ServiceSpec::endpointSpec);
    return words.text(before, after);
  }

  /** Such as " (a b c +2)". It has no comma, which ends a part. The image's label is no news. */
  private static String changedKeys(Map<String, String> before, Map<String, String> after) {
    List<String> keys =
        Stream.concat(before.keySet().stream(), after.keySet().stream())
            .filter(key -> !Objects.equals(before.get(key), after.get(key)))
            .filter(key -> !key.equals(Labels.STACK_IMAGE))
            .distinct()
            .sorted()
            .toList();
    String more = keys.size() > MAX_KEYS ? " +" + (keys.size() - MAX_KEYS) : "";
    return keys.isEmpty()
        ? ""
        : keys.stream()
            .limit(MAX_KEYS)
            .map(key -> Printable.cut(Texts.key(key.replace(',', ' ')), MAX_KEY_LENGTH))
            .collect(Collectors.joining(" ", " (", more + ")"));
  }

  private void addMode(ServiceSpec before, ServiceSpec after) {
    if (before.isReplicated() && after.isReplicated()) {
      addValue("replicas", Optional.of(before.replicas()), Optional.of(after.replicas()));
    } else {
      addPart("mode", before, after, ServiceSpec::modeOrDefault);
    }
  }

  private void addTask(TaskSpec before, TaskSpec after) {
    addContainer(before.containerOrEmpty(), after.containerOrEmpty());
    addPart("resources", before, after, TaskSpec::resources);
    addPart("restart policy", before, after, TaskSpec::restartPolicy);
    addPart("placement", before, after, TaskSpec::placement);
    addPart("networks", before, after, TaskSpec::networks);
    addPart("log driver", before, after, TaskSpec::logDriver);
    addPart("force update", before, after, TaskSpec::forceUpdate);
  }

  private void addContainer(ContainerSpec before, ContainerSpec after) {
    addValue("image", before.image(), after.image());
    addPart("command", before, after, ContainerSpec::command);
    addPart("args", before, after, ContainerSpec::args);
    addPart("env", before, after, ContainerSpec::env);
    addPart("container labels", before, after, ContainerSpec::labels);
    addPart("user", before, after, ContainerSpec::user);
    addPart("mounts", before, after, ContainerSpec::mounts);
    addPart("healthcheck", before, after, ContainerSpec::healthcheck);
    addPart("secrets", before, after, ContainerSpec::secrets);
    addPart("configs", before, after, ContainerSpec::configs);
  }

  static String node(NodeSpec before, NodeSpec after) {
    SpecChanges words = new SpecChanges();
    words.addValue("role", before.role(), after.role());
    words.addValue("availability", before.availability(), after.availability());
    words.addPart("name", before, after, NodeSpec::name);
    words.addPart("labels", before, after, NodeSpec::labels);
    words.addPins(ChangedPart.PINNED, after, before);
    words.addPins("un" + ChangedPart.PINNED, before, after);
    return words.text(before, after);
  }

  private void addPins(String verb, NodeSpec with, NodeSpec without) {
    Set<String> volumes = new TreeSet<>(Labels.pins(with));
    Labels.pins(without).forEach(volumes::remove);
    volumes.stream().limit(MAX_PINS).forEach(volume -> words.add(verb + volume));
  }

  static String cluster(ClusterSpec before, ClusterSpec after) {
    SpecChanges words = new SpecChanges();
    words.addPart("labels", before, after, ClusterSpec::labels);
    words.addPart("orchestration", before, after, ClusterSpec::orchestration);
    words.addPart("raft", before, after, ClusterSpec::raft);
    words.addPart("dispatcher", before, after, ClusterSpec::dispatcher);
    words.addPart("CA config", before, after, ClusterSpec::caConfig);
    words.addPart("task defaults", before, after, ClusterSpec::taskDefaults);
    words.addPart("encryption", before, after, ClusterSpec::encryptionConfig);
    return words.text(before, after);
  }

  private void addValue(String name, Optional<?> before, Optional<?> after) {
    if (!before.equals(after)) {
      words.add(name + " " + format(before) + " to " + format(after));
    }
  }

  private static String format(Optional<?> value) {
    return value.map(String::valueOf).orElse("none");
  }

  private <T> void addPart(String name, T before, T after, Function<T, Object> part) {
    if (!part.apply(before).equals(part.apply(after))) {
      words.add(name);
    }
  }

  /** Joins the changed parts. Returns {@code spec} if only unlisted parts differ. */
  private String text(Object before, Object after) {
    return words.isEmpty() && !before.equals(after) ? "spec" : String.join(", ", words);
  }
}
