package dev.waggle.model.template;

import static dev.waggle.model.validation.GoText.quoted;

import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.VolumeOptions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Expands the templates of a container spec. Only these fields can have them: environment values,
 * the hostname, and the sources, targets, volume labels and driver options of mounts.
 */
public final class SpecTemplates {
  private static final String MOUNTS = "expanding mounts failed: ";

  private final TemplateScope scope;
  private final WorkBudget work = new WorkBudget(WorkBudget.MAX_STEPS);

  private SpecTemplates(TemplateScope scope) {
    this.scope = scope;
  }

  public static boolean hasAny(ContainerSpec container) {
    return texts(container).anyMatch(Template::hasAction);
  }

  /** The texts that may hold a template. */
  public static Stream<String> texts(ContainerSpec container) {
    return Stream.concat(
        Stream.concat(container.env().orElse(List.of()).stream(), container.hostname().stream()),
        container.mountsOrEmpty().stream().map(Mount::toString));
  }

  /**
   * The spec with its templates expanded.
   *
   * @throws TemplateException with Docker's message for the first template that fails
   */
  public static ContainerSpec expanded(ContainerSpec container, TemplateScope scope) {
    return new SpecTemplates(scope).expandAll(container);
  }

  /** Counts the steps that the spec's templates take, up to the first failure. */
  public static long steps(ContainerSpec container, TemplateScope scope) {
    SpecTemplates templates = new SpecTemplates(scope);
    try {
      templates.expandAll(container);
    } catch (TemplateException _) {
      // Validation reports it.
    }
    return WorkBudget.MAX_STEPS - templates.work.stepsLeft();
  }

  private ContainerSpec expandAll(ContainerSpec container) {
    ContainerSpec result = container;
    if (container.env().isPresent()) {
      result = result.withEnv(container.env().get().stream().map(this::variable).toList());
    }
    if (container.mounts().isPresent()) {
      result = result.withMounts(container.mounts().get().stream().map(this::mount).toList());
    }
    if (container.hostname().isPresent()) {
      result = result.withHostname(text(container.hostname().get(), "expanding hostname failed: "));
    }
    return result;
  }

  private String variable(String line) {
    int equals = line.indexOf('=');
    return equals < 0
        ? line
        : line.substring(0, equals + 1)
            + text(
                line.substring(equals + 1),
                "expanding env failed: expanding env " + quoted(line) + ": ");
  }

  private Mount mount(Mount mount) {
    return mount
        .with()
        .source(
            mount.source().map(s -> text(s, MOUNTS + "expanding mount source " + quoted(s) + ": ")))
        .target(
            mount.target().map(t -> text(t, MOUNTS + "expanding mount target " + quoted(t) + ": ")))
        .volumeOptions(mount.volumeOptions().map(this::volume))
        .build();
  }

  private VolumeOptions volume(VolumeOptions options) {
    return new VolumeOptions(
        options.noCopy(),
        options.labels().map(map -> map(map, MOUNTS + "expanding volume labels: ")),
        options.subpath(),
        options.driverConfig().map(this::driver),
        options.extra());
  }

  private Driver driver(Driver driver) {
    return new Driver(
        driver.name(),
        driver.options().map(map -> map(map, MOUNTS + "expanding volume driver config: ")),
        driver.extra());
  }

  private Map<String, String> map(Map<String, String> map, String context) {
    Map<String, String> expanded = new TreeMap<>();
    map.forEach((key, value) ->
        expanded.put(
            key,
            text(
                value,
                context + "expanding map entry " + quoted(key) + "=" + quoted(value) + ": ")));
    return expanded;
  }

  private String text(String text, String context) {
    try {
      return Template.expand(text, scope, work);
    } catch (TemplateException e) {
      throw e.withPrefix(context);
    }
  }
}
