package dev.waggle.compose.convert;

import dev.waggle.compose.project.Project;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.stack.WrittenBind;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds the specs that {@code docker stack deploy} would send, plus keys that Docker drops. */
public final class Converter {
  /**
   * With an error among the project's notes, the specs are incomplete.
   *
   * @param places where each service is defined, by its name in the swarm
   */
  public record Converted(
      StackSpecs specs,
      List<PayloadOrigin> supplies,
      Map<String, Note> places,
      List<String> mountedConfigs,
      List<WrittenBind> binds,
      Map<String, Build> builds,
      List<String> unbuilt,
      Map<String, List<String>> names,
      Set<String> keepDigest) {}

  private final Conversion stack;
  private final Builds builds;
  private final Networks networks;
  private final Ports ports;
  private final Payloads payloads;
  private final Dependencies dependencies;
  private final Binds binds;
  private final Sites sites;
  private final Map<String, Note> places = new TreeMap<>();

  private Converter(Project project, Set<String> priorBinds, BuiltImages images) {
    stack = new Conversion(project);
    Links links = new Links(stack);
    networks = new Networks(stack, links);
    ports = new Ports(stack);
    builds = new Builds(stack, images);
    payloads = new Payloads(stack, builds.secrets());
    dependencies = new Dependencies(stack, links);
    binds = new Binds(stack, priorBinds);
    sites = new Sites(stack, places);
  }

  /** Converts without changing the tree. Errors become notes; only an exceeded limit throws. */
  public static Converted convert(Project project, Set<String> priorBinds, BuiltImages images) {
    return new Converter(project, priorBinds, images).convertAll();
  }

  private Converted convertAll() {
    List<ServiceSpec> services = new ArrayList<>();
    for (var entry : stack.root.get("services").entries().entrySet()) {
      ServiceSpec spec = service(entry.getKey(), entry.getValue()).as(ServiceSpec.class);
      new Refusals(stack).checkService(entry.getValue(), spec);
      services.add(spec);
      places.put(spec.nameOrEmpty(), entry.getValue().node().note(Note.Level.INFO, ""));
      entry.getValue().entries().forEach((key, value) -> place(spec.nameOrEmpty(), key, value));
    }
    for (String section : List.of("networks", "secrets", "configs")) {
      stack
          .root
          .get(section)
          .entries()
          .forEach((key, it) -> place(section, stack.name(key, it), it));
    }
    Stream.of("networks", "volumes", "secrets", "configs")
        .flatMap(section -> stack.root.get(section).entries().values().stream())
        .filter(Conversion::isExternal)
        .flatMap(definition -> definition.entries().values().stream())
        .filter(value -> !List.of("name", "external").contains(value.node().name()))
        .forEach(value ->
            stack.warnNoEffect(
                value, "on what is external: remove it, and set it where that is created"));
    return new Converted(
        new StackSpecs(services, networks.used(), payloads.secrets(), payloads.configs()),
        payloads.supplies(),
        places,
        payloads.mountedConfigs(),
        binds.all(payloads),
        builds.all(),
        builds.unbuilt(),
        FileNames.of(stack, services),
        builds.keepDigest());
  }

  private void place(String owner, String key, Value value) {
    places.put(Note.placeOf(owner, key), value.node().note(Note.Level.INFO, ""));
  }

  private Body service(String key, Value service) {
    Map<String, String> labels = stack.labels(service.get("deploy"));
    String image = builds.imageOf(key, service);
    labels.put(Labels.STACK_IMAGE, service.text("image").isEmpty() ? image : service.text("image"));
    dependencies.addLabel(key, labels);
    networks.addOwnNames(key, service, labels);
    sites.addLabels(key, service, dependencies.mustComplete(key), labels);
    new RunLabel(stack).addLabel(service, labels);
    List<Body> files = new ArrayList<>();
    Body container =
        new Containers(stack)
            .of(service)
            .put("Image", ImageReference.familiar(image))
            .put("Mounts", new Mounts(stack, payloads, binds, stack.scoped(key), files).of(service))
            .put("Secrets", payloads.references("Secret", service, List.of()))
            .put("Configs", payloads.references("Config", service, files));
    return new Deployment(stack, service)
        .body(dependencies.mustComplete(key))
        .put("Name", stack.scoped(key))
        .put("Labels", labels)
        .put("TaskTemplate.ContainerSpec", container)
        .put("TaskTemplate.Networks", networks.attachments(key, service))
        .put("EndpointSpec.Ports", ports.of(key));
  }
}
