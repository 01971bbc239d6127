package dev.waggle.cli.stack;

import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that say which services a plan or deploy builds, and where. */
public final class BuildOptions {
  private static final String HOST_OR_DIGEST = "(localhost|[^/]*[.:A-Z][^/]*)/.*|.*@.*";

  @Option(names = "--no-build")
  boolean noBuild;

  @Option(names = "--from-registry")
  boolean fromRegistry;

  @Option(names = "--build-on", paramLabel = "client|manager")
  public Optional<String> buildOn = Optional.empty();

  private final Set<String> chosen = new HashSet<>();
  private Optional<Map<String, ServiceSpec>> deployed = Optional.empty();

  private record Listed(ServiceSpec spec) {}

  /**
   * Whether the service is built without {@code --build}. Once it runs a built image, a registry's
   * may be older, or somebody else's.
   */
  boolean isBuilt(String service, String stack, StackApi api, Consumer<String> say) {
    if (!fromRegistry
        && deployed(service, stack, api).flatMap(BuiltImages::storedImage).isPresent()
        && chosen.add(service)
        && !noBuild) {
      say.accept(
          service + " runs a built image, so it is built again: --from-registry pulls its image");
    }
    return chosen.contains(service);
  }

  /**
   * Chooses to build the images for which the deploy would be refused, and says whether there are
   * any. A registry's host or an existing service suggests a CI job whose push or login has failed,
   * so that refusal stays.
   */
  boolean chooseRefused(
      LoadedStack loaded, DeployRequest request, StackApi api, Terminal terminal) {
    Map<String, List<String>> users = new TreeMap<>();
    Set<String> images = new TreeSet<>(noBuild || fromRegistry ? List.of() : loaded.unbuilt());
    for (ServiceSpec spec : loaded.specs().services()) {
      String written = spec.labelsOrEmpty().getOrDefault(Labels.STACK_IMAGE, "");
      String image = ImageReference.familiar(written);
      users.computeIfAbsent(image, _ -> new ArrayList<>()).add(spec.nameOrEmpty());
      if (images.contains(image)
          && (written.matches(HOST_OR_DIGEST)
              || deployed(spec.nameOrEmpty(), loaded.name(), api).isPresent())) {
        images.remove(image);
      }
    }
    if (!images.isEmpty()) {
      images.retainAll(
          api.refusedImages(loaded.name(), request.withImages(Optional.of(placeholders(loaded)))));
    }
    images.forEach(image ->
        terminal.printErr(
            "the registry refused "
                + image
                + ", so it is built, now and at later deploys: --from-registry pulls it"));
    users.keySet().retainAll(images);
    return chosen.addAll(users.values().stream().flatMap(List::stream).toList());
  }

  /** Returns the names that the images have before their builds. */
  static Map<String, String> placeholders(LoadedStack loaded) {
    Map<String, String> all = new TreeMap<>();
    for (ServiceSpec spec : loaded.specs().services()) {
      BuiltImages.storedImage(spec).ifPresent(stored -> all.put(spec.nameOrEmpty(), stored));
    }
    return all;
  }

  private Optional<ServiceSpec> deployed(String service, String stack, StackApi api) {
    if (deployed.isEmpty()) {
      deployed =
          Optional.of(
              api.list("/services", "label", Labels.STACK + "=" + stack, Listed.class).stream()
                  .map(Listed::spec)
                  .collect(Collectors.toMap(ServiceSpec::nameOrEmpty, spec -> spec)));
    }
    return deployed.map(all -> all.get(service));
  }
}
