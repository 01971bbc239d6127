package dev.waggle.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.DockerCli;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.convert.Build;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Words;
import dev.waggle.model.validation.ImageReference;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds images on the manager's or the user's engine, and stores them. Closing it removes older
 * builds.
 */
public final class ImageBuilder implements AutoCloseable {
  private final Invocation call;
  private final ImageApi api;
  private final boolean quiet;
  private boolean legacyBuilder;

  /** Chosen at the first build: a deploy that keeps all its images needs no engine. */
  private Optional<Engine> engine = Optional.empty();

  private record Engine(BuildSite site, BuildTags tags) {}

  public ImageBuilder(Invocation call, Connection connection, boolean quiet) {
    this.call = call;
    this.quiet = quiet;
    api = new ImageApi(connection, quiet ? _ -> {} : call.terminal()::printProgress);
  }

  private record Step(Build build, BuildArguments arguments, List<String> services) {
    /** A build gets no tag from {@code image}, so that name would find an old or foreign image. */
    void checkBases(String stack) {
      for (String base : arguments.bases) {
        String builder = build.builders().get(ImageReference.key(base));
        if (builder != null && !services.contains(stack + "_" + builder)) {
          throw new Failure(
              "cannot build %s: it needs another service's image. Add to its build: additional_contexts: {\"%s\": \"service:%s\"}"
                  .formatted(services.getFirst(), base, builder));
        }
      }
    }

    /** No digest covers these inputs, and a later build needs its base in the engine. */
    void checkKept(Collection<Build> all) {
      boolean isBase =
          all.stream()
              .flatMap(other -> other.contexts().values().stream())
              .anyMatch(context ->
                  services.stream().anyMatch(one -> context.equals(Build.SERVICE + one)));
      if (KeptBuild.is(build)
          && (isBase
              || !BuildArguments.isLocal(build.context())
              || !Stream.of(build.contexts(), build.secrets(), build.secretFiles(), build.ssh())
                  .allMatch(Map::isEmpty))) {
        throw new Failure(
            "cannot keep the image of %s: that needs one local context, no secrets or ssh, and no build that starts from it. Remove the label %s"
                .formatted(services.getFirst(), KeptBuild.LABEL));
      }
    }

    /** The digests of a kept build's input, as it is now. Another build has none. */
    List<String> inputs(Map<String, String> shell) {
      return KeptBuild.is(build) ? KeptBuild.digests(build, arguments, shell) : List.of();
    }
  }

  /**
   * Returns the stored image of each of these services. Identical builds run once.
   *
   * @param where the value of {@code --build-on}
   */
  public Map<String, String> build(
      LoadedStack stack,
      Set<String> services,
      Path project,
      Optional<String> where,
      BuildLeaks leaks) {
    try (BuildFiles files = new BuildFiles(project, stack.kept().recipesOrEmpty())) {
      return build(stack, services, files, where, leaks);
    }
  }

  private Map<String, String> build(
      LoadedStack stack,
      Set<String> services,
      BuildFiles files,
      Optional<String> where,
      BuildLeaks leaks) {
    Map<Build, Step> steps = new LinkedHashMap<>();
    Map<String, Build> builds = new LinkedHashMap<>(stack.builds());
    builds.keySet().retainAll(services);
    builds.forEach((service, build) ->
        steps
            .computeIfAbsent(
                build,
                _ ->
                    new Step(
                        build,
                        new BuildArguments(service, build, call.caller(), files),
                        new ArrayList<>()))
            .services()
            .add(service));
    steps.values().forEach(step -> step.checkBases(stack.name()));
    steps.values().forEach(step -> step.checkKept(builds.values()));
    steps.values().forEach(step -> leaks.check(Words.names(step.services()), step.arguments()));
    Map<String, String> built = new HashMap<>();
    Map<String, String> stored = new TreeMap<>();
    for (Step step : steps.values()) {
      String names = Words.names(step.services());
      List<String> inputs = step.inputs(call.caller().environment());
      Optional<String> input = inputs.stream().findFirst();
      String base = BuiltImages.repository(step.services().getFirst());
      String repository = base + input.map(hex -> "-" + hex).orElse("");
      Optional<String> kept =
          input.isPresent()
              ? api.find(
                  inputs.stream().map(hex -> base + "-" + hex).toList(),
                  stack.name(),
                  step.services())
              : Optional.empty();
      if (kept.isPresent()) {
        api.progress().accept("Keeping the image of " + names + ": its input has not changed");
        step.services().forEach(service -> stored.put(service, kept.get()));
        continue;
      }
      BuildSite site = engine(where).site();
      BuildTags tags = engine(where).tags();
      String tag = tags.next(repository);
      if (built.isEmpty()) {
        site.check(tag);
      }
      api.progress().accept("Building " + names);
      if (run(command(site, step, tag, input, built), step.build().inline()) != 0) {
        site.check(tag); // the manager says so if it has ended the build
        throw new Failure(
            "the build of "
                + names
                + " has failed, and no service was changed: see its output above"
                + site.advice(step.build()));
      }
      if (!input.equals(step.inputs(call.caller().environment()).stream().findFirst())) {
        throw new Failure("the files of " + names + " changed during the build: try again");
      }
      String name = site.store(tag, repository);
      tags.keep(tag, StoredImageName.parse(name).orElseThrow());
      for (String service : step.services()) {
        built.put(service, tag);
        stored.put(service, name);
      }
    }
    if (legacyBuilder) {
      api.progress()
          .accept(
              "The legacy builder leaves earlier stages and failed builds on %s's disk: install buildx, or run \"docker image prune\" there regularly"
                  .formatted(engine(where).site().name()));
    }
    return stored;
  }

  private Engine engine(Optional<String> where) {
    if (engine.isEmpty()) {
      BuildSite site = BuildSite.choose(where, call.caller(), api);
      engine = Optional.of(new Engine(site, new BuildTags(site.docker().connection())));
    }
    return engine.get();
  }

  private ProcessBuilder command(
      BuildSite site, Step step, String tag, Optional<String> input, Map<String, String> built) {
    BuildArguments arguments = step.arguments();
    List<String> words =
        new ArrayList<>(List.of("build", "--force-rm", "--quiet=" + quiet, "--tag=" + tag));
    // A service keeps the name of an equal image, and the name with the new digest would expire.
    input.ifPresent(digest -> words.add("--label=dev.waggle.build-input=" + digest));
    words.addAll(site.options(step.build()));
    words.addAll(arguments.words(built));
    // BuildKit draws its progress only if standard error is the terminal itself.
    ProcessBuilder command =
        site.docker().command(words).redirectError(ProcessBuilder.Redirect.INHERIT);
    command.environment().putAll(arguments.environment);
    // Another builder would not leave the image in the engine.
    command.environment().remove("BUILDX_BUILDER");
    // Attestations are not stored, and give each unchanged build a new id.
    command.environment().put("BUILDX_NO_DEFAULT_ATTESTATIONS", "1");
    return command;
  }

  private int run(ProcessBuilder command, String dockerfile) {
    try {
      Process process = DockerCli.start(command);
      try (PrintStream in = new PrintStream(process.getOutputStream(), false, UTF_8)) {
        in.print(dockerfile);
      }
      long printed =
          process
              .getInputStream()
              .transferTo(quiet ? OutputStream.nullOutputStream() : call.terminal().err());
      legacyBuilder |= !quiet && printed > 0; // BuildKit prints only to standard error
      return process.onExit().join().exitValue();
    } catch (IOException e) {
      throw Failure.of("cannot build", e);
    }
  }

  @Override
  public void close() {
    engine.ifPresent(used -> {
      used.tags().clean();
      used.site().close();
    });
  }
}
