package dev.waggle.compose.convert;

import dev.waggle.compose.tree.Node;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Decides which services run a built image, and in which order the images are built. */
final class Builds {
  private final Conversion stack;
  private final Map<String, Value> services;
  private final Map<String, String> storedByService = new HashMap<>();
  private final Map<String, String> storedByImage = new HashMap<>();
  private final Map<String, Build> builds = new LinkedHashMap<>();
  private final Set<String> started = new HashSet<>();
  private final Set<String> buildSecrets = new HashSet<>();
  private final List<String> unbuilt = new ArrayList<>();

  Builds(Conversion stack, BuiltImages images) {
    this.stack = stack;
    services = stack.root.get("services").entries();
    List<String> inFileOrder =
        stack.root.get("services").node().entries().stream().map(Node::name).toList();
    inFileOrder.forEach(key -> choose(key, images));
    inFileOrder.stream().filter(storedByService::containsKey).forEach(this::read);
    services
        .values()
        .forEach(
            service ->
                service
                    .get("secrets")
                    .items()
                    .forEach(use -> buildSecrets.remove(use.text("source"))));
  }

  /** The builds by the services' names in the swarm. Each follows those that it needs. */
  Map<String, Build> all() {
    return Collections.unmodifiableMap(builds);
  }

  /** The images that come from a registry, although their services have a {@code build} key. */
  List<String> unbuilt() {
    return List.copyOf(unbuilt);
  }

  /** The secrets that only builds use. They never reach the swarm. */
  Set<String> secrets() {
    return Set.copyOf(buildSecrets);
  }

  /** Returns the image that the service runs, and notes the keys that have no effect on it. */
  String imageOf(String key, Value service) {
    String written = service.text("image");
    String stored =
        storedByService.getOrDefault(key, storedByImage.get(ImageReference.key(written)));
    if (stored != null) {
      return stored;
    }
    for (String idle : List.of("platform", "pull_policy")) {
      stack.warnNoEffect(service.get(idle), "in a swarm" + Keys.advice(idle));
    }
    Value build = service.get("build");
    boolean hasImage = service.entries().containsKey("image");
    if (build.isPresent() && hasImage) {
      stack.warnNoEffect(
          build, "beside image, so each node pulls the image: deploy with --build to build it");
      unbuilt.add(ImageReference.familiar(written));
    } else if (build.isPresent()) {
      stack.error(
          build,
          "has no image yet: build it with waggle stack deploy in the project's directory, or add image");
    } else if (!hasImage && !service.node().has("provider")) {
      stack.error(service, "needs an image or a build");
    }
    return written;
  }

  private void choose(String key, BuiltImages images) {
    Value service = service(key);
    String written = service.text("image");
    if (!service.get("build").isPresent() || StoredImageName.isReserved(written)) {
      return;
    }
    images
        .of(stack.scoped(key), !written.isEmpty())
        .ifPresent(
            stored -> {
              storedByService.put(key, stored);
              // Other services may use the name that Compose 2 or 1 would give the image.
              List<String> names =
                  written.isEmpty()
                      ? List.of(stack.project.name() + "-" + key, stack.scoped(key))
                      : List.of(written);
              names.forEach(name -> storedByImage.putIfAbsent(ImageReference.key(name), stored));
              if (images.isKept()) {
                stack.warning(
                    service.get("build"),
                    "is not built now, so the service keeps the image that it runs: waggle stack deploy builds it");
              }
            });
  }

  private void read(String key) {
    if (!started.add(key)) {
      return;
    }
    Value build = stack.reader.read(service(key).get("build").node(), "build");
    Map<String, String> contexts = new TreeMap<>();
    build
        .get("additional_contexts")
        .entries()
        .forEach((name, context) -> contexts.put(name, context(context)));
    build.get("secrets").items().forEach(use -> buildSecrets.add(use.text("source")));
    builds.put(stack.scoped(key), new BuildSection(stack, service(key), build).convert(contexts));
  }

  private String context(Value context) {
    if (!context.text().startsWith(Build.SERVICE)) {
      return context.text();
    }
    String key = context.text().substring(Build.SERVICE.length());
    if (storedByService.containsKey(key)) {
      read(key);
      if (!builds.containsKey(stack.scoped(key))) {
        stack.error(context, "the builds need each other in a circle: remove one");
      }
      return Build.SERVICE + stack.scoped(key);
    }
    if (!service(key).isPresent()) {
      stack.error(context, "names no service: correct the name, or activate its profile");
    }
    return "docker-image://" + service(key).text("image");
  }

  private Value service(String key) {
    return services.getOrDefault(key, Value.absent(stack.root.node()));
  }
}
