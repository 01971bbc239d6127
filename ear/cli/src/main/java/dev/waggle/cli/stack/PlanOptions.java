package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.image.BuildLeaks;
import dev.waggle.cli.image.ImageBuilder;
import dev.waggle.cli.local.DockerLogins;
import dev.waggle.cli.local.Git;
import dev.waggle.cli.local.GitCommit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.checkout.ComposeOptions;
import dev.waggle.cli.stack.checkout.DigestReader;
import dev.waggle.cli.stack.checkout.DirectoryReader;
import dev.waggle.cli.stack.checkout.KeptValues;
import dev.waggle.cli.stack.checkout.PrivateInputs;
import dev.waggle.cli.stack.checkout.Project;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.convert.Build;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackDefaults;
import dev.waggle.model.stack.StackRecipes;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.values.Assignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of both plan and deploy, and the request that follows from them. */
public final class PlanOptions extends ComposeOptions {
  @Mixin final OnlyOption only = new OnlyOption();

  /** Every deploy keeps. A leader of 0.6 does not, so it is refused with this. */
  @Option(names = "--keep")
  boolean keep;

  @Option(names = "--empty", paramLabel = "NAME")
  List<String> empty = new ArrayList<>();

  @Option(names = "--set", paramLabel = "NAME")
  List<String> set = new ArrayList<>();

  @Option(names = "--images-from", paramLabel = "STACK")
  @Matches(regex = StackApi.NAME, expected = "a name from \"waggle stack ls\"")
  Optional<String> imagesFrom = Optional.empty();

  @Option(names = "--share-secrets")
  boolean shareSecrets;

  @Option(names = "--prune")
  boolean prune;

  @Option(names = "--no-prune")
  boolean noPrune;

  @Option(names = "--update-recipes")
  boolean updateRecipes;

  @Option(names = "--allow-older")
  boolean allowOlder;

  @Option(names = "--resolve-image", paramLabel = "always|changed|never")
  public Optional<String> resolveImage = Optional.empty();

  /** Command lines of 0.6 have it, and only its leaders read it. */
  @Option(names = "--rules", paramLabel = "1|2", hidden = true)
  Optional<String> rules = Optional.empty();

  @Mixin public final BuildOptions builds = new BuildOptions();

  /** For a run: the one service that needs its image. */
  public Optional<String> serviceToRun = Optional.empty();

  /**
   * @param beforeBuild empty if nothing was built
   */
  public record Request(String stack, DeployRequest body, Optional<NewestRevision> beforeBuild) {}

  Project project(Invocation call) {
    Failure.require(
        Stream.of(build, builds.noBuild, builds.fromRegistry).filter(isOn -> isOn).count() < 2,
        "use only one of --build, --no-build and --from-registry");
    Failure.require(
        imagesFrom.isEmpty() || !(build || builds.fromRegistry),
        "--images-from gives the images: leave out --build and --from-registry");
    Failure.require(!(prune && noPrune), "use only one of --prune and --no-prune");
    builds.noBuild |= imagesFrom.isPresent();
    Failure.require(
        !(updateRecipes && builds.noBuild),
        "--update-recipes needs a build: leave out --no-build and --images-from");
    return new Project(this, call.caller(), call.terminal().in());
  }

  public Request load(
      Project project,
      Invocation call,
      StackApi api,
      Optional<DockerLogins> logins,
      ImageBuilder builder) {
    Terminal terminal = call.terminal();
    List<Assignment> orders = orders(call.caller().environment());
    String stack = name.orElseGet(() -> nameOf(project, terminal));
    Dialect chosen = dialectOr(api.dialect(stack));
    StackDefaults defaults = api.defaults(stack);
    defaults.kept().ifPresent(kept -> project.environment.prepare(stack, kept, api));
    if (serviceToRun.isEmpty()) {
      keep(project, defaults, chosen, keep || !orders.isEmpty() || imagesFrom.isPresent());
    }
    project.refuseUnaskedOverride();
    // A recipe's files belong to its image, and the stack has one recipe for all services.
    project.recipes.compareWith(
        defaults.recipes().orElse(StackRecipes.NONE),
        updateRecipes || (!builds.noBuild && only.lists.isEmpty() && serviceToRun.isEmpty()),
        updateRecipes);
    project.alsoBuild(service ->
        builds.isBuilt(service, stack, api, serviceToRun.isEmpty() ? terminal::printErr : _ -> {}));
    if (rules.isPresent() && defaults.kept().isPresent()) {
      terminal.printErr(
          "--rules has no effect: leave it out. Every stack keeps its data on its node, unless you label it dev.waggle.volumes=per-node");
    }
    LoadedStack loaded = only.load(project, stack, chosen);
    String namesake = stack + "_" + stack;
    if (name.isPresent()
        && (loaded.places().containsKey(namesake) || loaded.inactive().contains(namesake))) {
      refuseService(stack, project, api);
      loaded = only.load(project, stack, chosen);
    }
    if (loaded.isRefused()) {
      report(loaded, terminal);
    }

    project.environment.refuseBinds(loaded);
    if (build && !loaded.unbuilt().isEmpty()) {
      throw new Failure(
          "cannot build the stored image "
              + loaded.unbuilt().getFirst()
              + ": remove image from its service, or leave out --build");
    }
    project
        .outsideFiles()
        .forEach(file -> terminal.printErr("sending from outside the project: " + file));
    Optional<String> resolve = resolveImage.map(word -> word.toUpperCase(Locale.ROOT));
    List<String> registries = StackSpecs.registriesOf(loaded.specs().services());
    // A leader of 0.6 knows neither the newer fields, nor the defaults that they turn off.
    boolean isCurrent = defaults.kept().isPresent();
    DeployRequest request =
        project
            .recipes
            .addTo(DeployRequest.of(project.usedSources()), isCurrent)
            .withDialect(Optional.of(chosen))
            .withDirectories(directories(project, loaded))
            .withRules(rules.map(Integer::valueOf))
            .withKeep(project.kept().map(KeptValues::inputs).orElse(List.of()))
            .withCheckout(project.checkout())
            .withSet(orders.isEmpty() ? Optional.empty() : Optional.of(orders))
            .withImagesFrom(imagesFrom)
            .withShareSecrets(shareSecrets && isCurrent ? Optional.of(true) : Optional.empty())
            .withNoPrune(noPrune && isCurrent ? Optional.of(true) : Optional.empty())
            .withHead(
                isCurrent && serviceToRun.isEmpty()
                    ? GitCommit.head(new Git(call.caller(), project.directory()), allowOlder)
                    : Optional.empty())
            .withPrune(prune)
            .withRegistryAuth(logins.map(all -> all.of(registries)))
            .withStrict(strict)
            .withResolveImage(resolve.map(DeployRequest.ResolveImage::valueOf));
    Optional<NewestRevision> beforeBuild =
        loaded.builds().isEmpty() && loaded.unbuilt().isEmpty()
            ? Optional.empty()
            : Optional.of(NewestRevision.of(stack, api));
    while (builds.chooseRefused(loaded, request, api, terminal)) {
      loaded = project.load(stack, chosen);
    }
    boolean willBuild = !builds.noBuild && !loaded.builds().isEmpty();
    if (willBuild && notes(loaded).stream().anyMatch(Note::isError)) {
      report(loaded, terminal); // otherwise the plan prints the notes
    }
    if (willBuild && project.kept().isPresent()) {
      KeptValues kept = project.kept().orElseThrow();
      Map<String, Build> needed = new TreeMap<>(loaded.builds());
      needed.keySet().retainAll(toBuild(loaded));
      needed.forEach(
          (service, one) -> kept.refuseInBuild(stack, service, one, call.caller().environment()));
      api.requireValidFiles(
          stack, request.withImages(Optional.of(BuildOptions.placeholders(loaded))));
    }
    return new Request(
        stack,
        request.withImages(
            willBuild || builds.fromRegistry
                ? Optional.of(
                    images(
                        loaded,
                        project,
                        builder,
                        PrivateInputs.of(project, call.caller(), loaded, chosen)))
                : Optional.empty()),
        willBuild ? beforeBuild : Optional.empty());
  }

  /** The value comes from the shell, since other users of the machine can read arguments. */
  private List<Assignment> orders(Map<String, String> shell) {
    Failure.require(
        set.stream().noneMatch(name -> shell.getOrDefault(name, "").isEmpty()),
        "--set names a variable of the shell: write NAME=VALUE before the command, or use --empty");
    return Stream.concat(
            set.stream().map(name -> Assignment.set(name, shell.getOrDefault(name, ""))),
            empty.stream().map(name -> Assignment.set(name, "")))
        .toList();
  }

  public static void keep(
      Project project, StackDefaults defaults, Dialect dialect, boolean isRequired) {
    if (defaults.kept().isPresent()) {
      project.keep(defaults.kept().get(), dialect);
    } else if (isRequired || !project.environment().isEmpty()) {
      throw new Failure(
          "the leader runs Waggle 0.6, which stores no values: upgrade the managers, or use the client of 0.6 until then");
    }
  }

  private static Optional<Map<String, ClientDirectory>> directories(
      Project project, LoadedStack loaded) {
    boolean looks = loaded.binds().stream().anyMatch(bind -> bind.use().isPresent());
    Map<String, ClientDirectory> found =
        new TreeMap<>(looks ? new DigestReader(project, loaded).readAll() : Map.of());
    found.putAll(DirectoryReader.privateFiles(project, loaded.mountedFiles().values()));
    return looks || !found.isEmpty() ? Optional.of(found) : Optional.empty();
  }

  private Set<String> toBuild(LoadedStack loaded) {
    return serviceToRun.map(loaded::buildsFor).orElse(loaded.builds().keySet());
  }

  /** A service that a run does not need keeps the placeholder that the loader gave it. */
  private Map<String, String> images(
      LoadedStack loaded, Project project, ImageBuilder builder, BuildLeaks leaks) {
    Set<String> all = loaded.builds().keySet();
    Map<String, String> images =
        new TreeMap<>(
            builder.build(loaded, toBuild(loaded), project.directory(), builds.buildOn, leaks));
    all.forEach(one -> images.putIfAbsent(one, loaded.service(one).orElseThrow().imageOrEmpty()));
    return images;
  }

  /** After {@code docker compose up web}, "deploy web" would start a second copy of the project. */
  private void refuseService(String typed, Project project, StackApi api) {
    String own = project.load(Optional.empty(), dialectOr(Dialect.COMPOSE)).name();
    if (!own.equals(typed)
        && own.matches(StackApi.PATH_SAFE)
        && api.status(typed).isEmpty()
        && api.status(own).isPresent()) {
      throw new Failure(
          "%1$s is a service of the stack %2$s, and a deploy takes a stack's name. Use --only %1$s. For a second stack named %1$s, set COMPOSE_PROJECT_NAME=%1$s"
              .formatted(typed, own));
    }
  }

  private String nameOf(Project project, Terminal terminal) {
    LoadedStack loaded = project.load(Optional.empty(), dialectOr(Dialect.COMPOSE));
    if (!loaded.name().matches(StackApi.PATH_SAFE)) {
      report(loaded, terminal);
      throw Failure.usage("give the stack a name, like shop");
    }
    return loaded.name();
  }
}
