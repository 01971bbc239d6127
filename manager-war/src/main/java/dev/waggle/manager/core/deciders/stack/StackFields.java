package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.deciders.orchestrator.SpecEquivalence;
import dev.waggle.manager.core.rules.text.SpecDifference;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.StackPlan.Action;
import dev.waggle.model.stack.StackPlan.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields in which two specs of a service differ, however they are spelled. Entries of lists are
 * named by their keys. A value is shown only where it cannot be a secret.
 */
public final class StackFields {
  private static final int MAX = 50;
  private static final int MAX_FILES = 20;

  /** Extracts the entries of each list or map field, by the field's name. */
  private static final Map<String, Function<ServiceSpec, Map<String, ?>>> ENTRIES =
      Map.of(
          "Labels", ServiceSpec::labelsOrEmpty,
          "ContainerLabels", spec -> container(spec).labels().orElse(Map.of()),
          "Env",
              spec ->
                  groupByKey(
                      container(spec).env(),
                      text -> text.contains("=") ? text.substring(0, text.indexOf('=')) : "*"),
          "Mounts",
              spec -> groupByKey(container(spec).mounts(), mount -> mount.target().orElse("")),
          "Secrets",
              spec -> groupByKey(container(spec).secrets(), used -> used.secretName().orElse("")),
          "Configs",
              spec -> groupByKey(container(spec).configs(), used -> used.configName().orElse("")),
          "Networks",
              spec ->
                  groupByKey(
                      spec.taskTemplateOrEmpty().networks(), used -> used.target().orElse("")),
          "Ports",
              spec ->
                  groupByKey(spec.endpointSpec().flatMap(EndpointSpec::ports), StackFields::port));

  private StackFields() {}

  /** Compares without naming entries, because viewers must not see the names of variables. */
  public static List<Field> coarse(ServiceSpec before, ServiceSpec after) {
    return differing(normalize(before), normalize(after));
  }

  private static List<Field> differing(ServiceSpec old, ServiceSpec next) {
    return SpecDifference.of(old, next, Texts::capitalize).stream()
        .map(StackFields::field)
        .toList();
  }

  public static List<Field> of(ServiceSpec before, ServiceSpec after) {
    return withEntries(before, after, _ -> true);
  }

  /** Names only the keys of the service's labels, which its page shows to viewers, too. */
  static List<Field> forViewers(ServiceSpec before, ServiceSpec after) {
    return withEntries(before, after, "Labels"::equals);
  }

  private static List<Field> withEntries(
      ServiceSpec before, ServiceSpec after, Predicate<String> named) {
    ServiceSpec old = normalize(before);
    ServiceSpec next = normalize(after);
    List<Field> all =
        differing(old, next).stream()
            .flatMap(
                field -> named.test(field.name()) ? entries(field, old, next) : Stream.of(field))
            .toList();
    return firstOf(all, MAX, Action.UPDATE);
  }

  /** The paths that differ, if the spec is that of a sent directory. */
  public static List<Field> ofFiles(Optional<PayloadSpec> before, PayloadSpec after) {
    Map<String, ?> old = before.map(StackFields::files).orElse(Map.of());
    Map<String, ?> next = files(after);
    return firstOf(
        changedKeys(old, next)
            .map(path ->
                hidden(
                    Printable.cut(Printable.line(path), 200),
                    action(old.containsKey(path), next.containsKey(path))))
            .toList(),
        MAX_FILES,
        action(before.isPresent(), true));
  }

  private static Map<String, DirectoryArchive.Entry> files(PayloadSpec spec) {
    Map<String, DirectoryArchive.Entry> files = new HashMap<>();
    Optional<DirectoryArchive> archive =
        spec instanceof ConfigSpec
            ? spec.data().flatMap(DirectoryArchive::unpack)
            : Optional.empty();
    if (archive.isPresent()) {
      for (var entry : archive.get().entries().entrySet()) {
        String slash = entry.getValue().kind() == DirectoryArchive.Kind.DIRECTORY ? "/" : "";
        files.put(archive.get().path() + "/" + entry.getKey() + slash, entry.getValue());
      }
    }
    return files;
  }

  private static List<Field> firstOf(List<Field> all, int max, Action ofRest) {
    return all.size() <= max
        ? all
        : Stream.concat(
                all.stream().limit(max), Stream.of(hidden((all.size() - max) + " more", ofRest)))
            .toList();
  }

  /** Summarizes a new service: its image, and its replicas or mode. */
  public static List<Field> ofNew(ServiceSpec spec) {
    return List.of(
        new Field("Image", Action.CREATE, Optional.empty(), container(spec).image()),
        spec.isReplicated()
            ? new Field(
                "Replicas",
                Action.CREATE,
                Optional.empty(),
                Optional.of(Long.toString(spec.replicas())))
            : new Field(
                "Mode",
                Action.CREATE,
                Optional.empty(),
                Optional.of(spec.modeOrDefault().apiName())));
  }

  public static Field hidden(String name, Action action) {
    return new Field(name, action, Optional.empty(), Optional.empty());
  }

  static boolean isBeyondScaling(List<Field> fields) {
    return fields.stream().anyMatch(field -> !field.name().equals("Replicas"));
  }

  /** Normalizes a spec. Drops ForceUpdate, and the platforms and label derived from the image. */
  private static ServiceSpec normalize(ServiceSpec spec) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.remove(Labels.STACK_IMAGE);
    TaskSpec task = spec.taskTemplateOrEmpty();
    return spec.withLabels(Optional.of(labels))
        .withEndpointSpec(
            Optional.of(SpecEquivalence.canonical(spec.endpointSpec().orElse(EndpointSpec.EMPTY))))
        .withTaskTemplate(
            Optional.of(
                SpecEquivalence.canonical(task)
                    .withForceUpdate(Optional.empty())
                    .withPlacement(task.placementOrDefault().withPlatforms(Optional.empty()))));
  }

  private static Field field(SpecDifference.Field found) {
    String name =
        found
            .name()
            .replace("ContainerSpec.Labels", "ContainerLabels")
            .replace("NanoCpus", "CPUs")
            .replace("MemoryBytes", "Memory")
            .replace("DnsConfig", "DNSConfig")
            .replaceAll("^TaskTemplate\\.|ContainerSpec\\.|EndpointSpec\\.(?=Ports)", "");
    UnaryOperator<String> format =
        text ->
            name.endsWith(".Memory")
                ? Words.bytes(Long.parseLong(text))
                : name.endsWith(".CPUs") ? Words.cpus(Long.parseLong(text)) : text;
    return new Field(
        name,
        action(found.from().isPresent(), found.to().isPresent()),
        found.from().map(format),
        found.to().map(format));
  }

  private static Stream<Field> entries(Field parent, ServiceSpec before, ServiceSpec after) {
    Function<ServiceSpec, Map<String, ?>> entries =
        ENTRIES.getOrDefault(parent.name(), _ -> Map.of());
    Map<String, ?> old = entries.apply(before);
    Map<String, ?> next = entries.apply(after);
    List<Field> changed =
        changedKeys(old, next)
            .map(key ->
                new Field(
                    parent.name() + "." + displayKey(parent, key),
                    action(old.containsKey(key), next.containsKey(key)),
                    source(old.get(key), next.get(key)),
                    source(next.get(key), old.get(key))))
            .toList();
    return changed.isEmpty() ? Stream.of(parent) : changed.stream();
  }

  private static Stream<String> changedKeys(Map<String, ?> old, Map<String, ?> next) {
    return Stream.concat(old.keySet().stream(), next.keySet().stream())
        .distinct()
        .sorted()
        .filter(key -> !Objects.equals(old.get(key), next.get(key)));
  }

  /** A mount with another source has other data, so the plan shows both. */
  private static Optional<String> source(@Nullable Object entry, @Nullable Object other) {
    return source(entry)
        .filter(own -> source(other).filter(theirs -> !theirs.equals(own)).isPresent());
  }

  private static Optional<String> source(@Nullable Object entry) {
    return entry instanceof List<?> all && all.getFirst() instanceof Mount mount
        ? mount.source().map(Printable::line)
        : Optional.empty();
  }

  private static String displayKey(Field parent, String key) {
    return Printable.cut(parent.name().matches("Env|.*Labels") ? Texts.key(key) : key, 100);
  }

  private static Action action(boolean old, boolean next) {
    if (old == next) {
      return Action.UPDATE;
    }
    return next ? Action.CREATE : Action.REMOVE;
  }

  private static <T> Map<String, List<T>> groupByKey(
      Optional<List<T>> list, Function<T, String> key) {
    return list.orElse(List.of()).stream().collect(Collectors.groupingBy(key));
  }

  private static String port(PortConfig port) {
    return port.hostIp().map(ip -> ip + ":").orElse("")
        + port.publishedPort().map(number -> number + ":").orElse("")
        + port.targetPortOrZero()
        + "/"
        + port.protocolOrDefault().apiName();
  }

  private static ContainerSpec container(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().containerOrEmpty();
  }
}
