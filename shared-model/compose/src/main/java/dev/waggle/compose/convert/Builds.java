package dev.waggle.compose.convert;

import dev.waggle.compose.keys.Section;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Decides which services run a built image, and in which order the images are built. */
final class Builds {
  private final Conversion stack;
  private final BuiltImages images;
  private final Map<String, Value> services;
  private final Map<String, String> storedByService = new HashMap<>();
  private final Map<String, String> builderByImage = new HashMap<>();
  private final Map<String, Build> builds = new LinkedHashMap<>();
  private final Set<String> started = new HashSet<>();

  private final List<String> unbuilt = new ArrayList<>();
  private final Set<String> keepDigest = new HashSet<>();

  Builds(Conversion stack, BuiltImages images) {
    this.stack = stack;
    this.images = images;
    services = stack.root.get("services").entries();
    List<String> inFileOrder =
        stack.root.get("services").node().entries().stream().map(Node::name).toList();
    inFileOrder.forEach(this::choose);
    inFileOrder.stream().filter(storedByService::containsKey).forEach(this::read);
  }

  /** The builds by the services' names in the swarm. Each follows those that it needs. */
  Map<String, Build> all() {
    return Collections.unmodifiableMap(builds);
  }

  /** The images that come from a registry, although their services have a {@code build} key. */
  List<String> unbuilt() {
    return List.copyOf(unbuilt);
  }

  /** The services with {@code pull_policy: missing}, by their names in the swarm. */
  Set<String> keepDigest() {
    return Set.copyOf(keepDigest);
  }

  /** The secrets that only builds use. They never reach the swarm. */
  Set<String> secrets() {
    Set<String> secrets = new HashSet<>();
    Stream.concat(services.values().stream().map(Value::node), stack.project.inactive().stream())
        .flatMap(service -> service.get("build").stream())
        .flatMap(Builds::secretsOf)
        .forEach(secrets::add);
    services.values().stream().map(Value::node).flatMap(Builds::secretsOf).forEach(secrets::remove);
    return secrets;
  }

  private static Stream<String> secretsOf(Node owner) {
    return owner.get("secrets").stream()
        .flatMap(uses -> uses.items().stream())
        .map(use -> use.get("source").orElse(use).text());
  }

  /** Returns the image that the service runs, and notes the keys that have no effect on it. */
  String imageOf(String key, Value service) {
    String written = service.text("image");
    String stored =
        storedByService.getOrDefault(
            key, storedByService.get(builderByImage.get(ImageReference.key(written))));
    if (stored != null) {
      return stored;
    }
    Value build = service.get("build");
    Optional<String> current = images.deployed(stack.scoped(key)).flatMap(BuiltImages::storedImage);
    if (current.isPresent()
        && !build.isPresent()
        && stack.project.inactive().stream()
            .flatMap(this::builtNames)
            .anyMatch(ImageReference.key(written)::equals)) {
      stack.warning(
          service.get("image"),
          "is built by a service without an active profile, so this one keeps the image that it runs: --profile changes that");
      return current.get();
    }
    stack.warnNoEffect(
        service.get("platform"), "in a swarm: " + Section.SERVICE.advice("platform"));
    readPullPolicy(key, service.get("pull_policy"), written);

    boolean hasImage = service.entries().containsKey("image");
    if (build.isPresent() && hasImage) {
      stack.warnNoEffect(
          build,
          StoredImageName.isReserved(written)
              ? "beside a stored image: remove image to build it"
              : "beside image, so each node pulls the image: deploy with --build to build it");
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

  /** Compose, too, pulls the tag {@code latest} in spite of {@code missing}. */
  private void readPullPolicy(String key, Value policy, String image) {
    if (!policy.isPresent() || !policy.node().text().matches("missing|if_not_present")) {
      stack.warnNoEffect(policy, "in a swarm: " + Section.SERVICE.advice("pull_policy"));
    } else if (ImageReference.isLatest(image)) {
      stack.warnNoEffect(policy, "with the tag latest: name a version in image");
    } else {
      keepDigest.add(stack.scoped(key));
    }
  }

  /** The names by which other services use the image. Without one, Compose 2 or 1 would name it. */
  private Stream<String> builtNames(Node service) {
    String written = service.get("image").map(Node::text).orElse("");
    return (written.isEmpty()
            ? Stream.of(stack.project.name() + "-" + service.name(), stack.scoped(service.name()))
            : Stream.of(written))
        .filter(name -> service.has("build") && !StoredImageName.isReserved(name))
        .map(ImageReference::key);
  }

  private void choose(String key) {
    Value service = service(key);
    String written = service.text("image");
    if (!service.get("build").isPresent() || StoredImageName.isReserved(written)) {
      return;
    }
    images
        .of(stack.scoped(key), !written.isEmpty())
        .ifPresent(stored -> {
          storedByService.put(key, stored);
          builtNames(service.node()).forEach(name -> builderByImage.putIfAbsent(name, key));
          String before =
              images
                  .deployed(stack.scoped(key))
                  .map(spec -> spec.labelsOrEmpty().get(Labels.STACK_IMAGE))
                  .orElse(written);
          if (images.isKept() && !written.isEmpty() && !written.equals(before)) {
            stack.error(
                service.get("image"),
                "has changed since the service was built: use waggle stack deploy with --build, or with --from-registry to pull it");
          } else if (images.isKept()) {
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
    Value build = stack.reader.read(service(key).get("build").node(), Section.BUILD);
    Map<String, String> contexts = new TreeMap<>();
    build
        .get("additional_contexts")
        .entries()
        .forEach((name, context) -> contexts.put(name, context(context)));

    builds.put(
        stack.scoped(key),
        new BuildSection(stack, service(key), build).convert(contexts, Map.copyOf(builderByImage)));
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
