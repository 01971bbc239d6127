package dev.waggle.compose.export;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.compose.tree.YamlText;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.validation.SpecDefaults;
import dev.waggle.model.validation.SpecNormalizer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes a running stack as a Compose file. It loads that file again and compares, so a field that
 * has no key is never lost silently.
 */
public final class ComposeExport {
  private static final String FILE = "compose.yaml";

  /** The fields that the manager fills in at each deploy. */
  private static final Pattern SET_BY_MANAGER =
      Pattern.compile(
          ".*\\.own-names|.*\\.TaskTemplate\\.(ForceUpdate|Placement\\.Platforms|ContainerSpec\\.(Image|Healthcheck\\.Start\\w+|.*\\.(Secret|Config)ID))");

  /** The fields that a service gets from any stack that deploys it. */
  private static final Pattern FROM_STACK =
      Pattern.compile(
          ".*Labels\\.com\\.docker\\.stack\\.\\w+|EndpointSpec\\.Mode|TaskTemplate\\.Networks.*");

  private ComposeExport() {}

  /**
   * Secrets and configs are written as {@code external}.
   *
   * @param running normalized specs with names in place of ids, and the stack's own networks
   */
  public static String of(
      String stack, Dialect dialect, StackSpecs running, Optional<ValueMask> mask) {
    // docker stack deploy refuses this key.
    String name = dialect == Dialect.COMPOSE ? YamlText.of(Map.of("name", stack)) : "";
    Object tree = ComposeWriter.tree(stack, dialect, running);
    String yaml = name + YamlText.of(tree);
    LoadedStack reloaded = load(stack, dialect, yaml);
    return header(dialect, reloaded, lostFields(running, reloaded)) + shown(name, tree, mask);
  }

  /**
   * Exports one service, which need not come from a Compose file.
   *
   * @param stack empty if the service is in no stack
   */
  public static String ofService(
      String stack, Dialect dialect, StackSpecs running, Optional<ValueMask> mask) {
    ServiceSpec spec = running.services().getFirst();
    // Only a stack can be loaded, and loading prefixes service names with the stack's name.
    boolean isScoped = spec.nameOrEmpty().startsWith(stack + "_");
    String scope = isScoped ? stack : "s";
    ServiceSpec scoped =
        isScoped ? spec : spec.withName(Optional.of(scope + "_" + spec.nameOrEmpty()));
    Object tree = ComposeWriter.tree(scope, dialect, running.withServices(List.of(scoped)));
    ((Map<?, ?>) ApiTree.at(tree, "services").orElseThrow())
        .values()
        .forEach(ComposeExport::removeEmpty);
    String yaml = YamlText.of(tree);
    LoadedStack reloaded = load(scope, dialect, yaml);
    Stream<String> lostFields =
        reloaded.specs().services().stream()
            .flatMap(loaded -> ApiTree.differences("", canonical(scoped), canonical(loaded)))
            .filter(SET_BY_MANAGER.asMatchPredicate().negate())
            .map(path -> path.substring(1).replaceAll("\\[\\d+]", ""))
            .distinct()
            .filter(FROM_STACK.asMatchPredicate().negate());
    return header(dialect, reloaded, lostFields) + shown("", tree, mask);
  }

  private static String shown(String name, Object tree, Optional<ValueMask> mask) {
    Object masked = mask.map(one -> one.apply(tree)).orElse(tree);
    String note =
        "# Variables and env files stand for the stack's values. \"waggle stack export --values\" has them.\n";
    return (masked.equals(tree) ? "" : note) + name + YamlText.of(masked);
  }

  private static void removeEmpty(Object service) {
    ApiTree.at(service, "deploy.resources").ifPresent(ApiTree::prune);
    for (String path : List.of("deploy", ".")) {
      ApiTree.at(service, path)
          .ifPresent(keys -> ((Map<?, ?>) keys).values().removeIf(Map.of()::equals));
    }
  }

  /** Makes specs comparable: fills in defaults, drops empty objects and sorts lists. */
  private static Object canonical(ServiceSpec spec) {
    ServiceSpec filled = SpecDefaults.service(SpecNormalizer.service(spec, () -> ""));
    return ApiTree.sortLists(ApiTree.prune(ApiTree.of(filled)));
  }

  private static LoadedStack load(String stack, Dialect dialect, String yaml) {
    Map<String, Payload> files = Map.of(FILE, Payload.of(yaml.getBytes(StandardCharsets.UTF_8)));
    StackSource source =
        new StackSource(List.of(FILE), List.of(), List.of(), Optional.empty(), files, Map.of());

    return ComposeLoader.load(stack, dialect, source, Sources.of(source), Set.of());
  }

  private static String header(Dialect dialect, LoadedStack reloaded, Stream<String> lostFields) {
    return "# Dialect: %s. Secrets and configs are external.\n".formatted(dialect.apiName())
        + comment(
            "Mend these keys before you deploy this file:",
            reloaded.notes().stream()
                .filter(Note::isError)
                .map(note -> note.key() + ": " + note.text()))
        + comment("This file cannot say these fields as they are now:", lostFields);
  }

  private static Stream<String> lostFields(StackSpecs running, LoadedStack reloaded) {
    Map<String, Object> loaded = trees(reloaded.specs());
    return trees(running).entrySet().stream()
        .flatMap(live ->
            loaded.containsKey(live.getKey())
                ? ApiTree.differences(live.getKey(), live.getValue(), loaded.get(live.getKey()))
                : reloaded.isRefused() ? Stream.empty() : Stream.of(live.getKey() + ".Name"))
        .filter(SET_BY_MANAGER.asMatchPredicate().negate());
  }

  /** The services, and the networks that they use. */
  private static Map<String, Object> trees(StackSpecs specs) {
    Map<String, Object> trees = new TreeMap<>();
    Set<Optional<String>> used = new HashSet<>();
    for (ServiceSpec spec : specs.services()) {
      trees.put(
          "service " + spec.nameOrEmpty(), ApiTree.of(SpecNormalizer.service(spec, () -> "")));
      spec.taskNetworks().forEach(attachment -> used.add(attachment.target()));
    }
    specs.networks().stream()
        .filter(network -> used.contains(network.name()))
        .forEach(network ->
            trees.put("network " + network.name().orElse(""), ApiTree.prune(ApiTree.of(network))));
    return trees;
  }

  private static String comment(String title, Stream<String> items) {
    // A label's name may hold a line break, which would end the comment.
    String lines =
        items
            .map(item -> "#   " + item.replaceAll("[\\p{C}\\v]", "?") + "\n")
            .collect(Collectors.joining());
    return lines.isEmpty() ? "" : "# " + title + "\n" + lines;
  }
}
