package dev.waggle.compose;

import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.compose.convert.Converter;
import dev.waggle.compose.convert.Converter.Converted;
import dev.waggle.compose.project.Project;
import dev.waggle.compose.project.ProjectLoader;
import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.compose.tree.YamlText;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.stack.StackSpecs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Loads a stack from Compose files. Errors in the files become notes, never exceptions. Files and
 * variables come only from the sources; the request selects the files and profiles.
 */
public final class ComposeLoader {
  /**
   * @param yaml the project as one file, without secrets' bytes; empty if it is refused
   */
  public record Rendered(LoadedStack loaded, String yaml) {}

  private final Notes notes = new Notes();
  private final InputRecorder recording;
  private final ProjectLoader loader;
  private final BuiltImages images;
  private Optional<Project> project = Optional.empty();

  private ComposeLoader(Dialect dialect, StackSource request, Sources sources) {
    recording = new InputRecorder(sources, notes);
    images = sources.images();
    loader = new ProjectLoader(request, dialect, recording, notes);
  }

  /**
   * @param name by default {@code COMPOSE_PROJECT_NAME}, the files' {@code name}, or the
   *     directory's
   */
  public static LoadedStack load(
      Optional<String> name, Dialect dialect, StackSource request, Sources sources) {
    return new ComposeLoader(dialect, request, sources).run(name, Set.of());
  }

  /**
   * @param priorBinds relative bind sources of earlier deploys; writable ones stay bind mounts
   */
  public static LoadedStack load(
      String name, Dialect dialect, StackSource request, Sources sources, Set<String> priorBinds) {
    return new ComposeLoader(dialect, request, sources).run(Optional.of(name), priorBinds);
  }

  public static Rendered config(
      Optional<String> name, Dialect dialect, StackSource request, Sources sources) {
    ComposeLoader composeLoader = new ComposeLoader(dialect, request, sources);
    LoadedStack loaded = composeLoader.run(name, Set.of());
    return new Rendered(
        loaded,
        loaded.isRefused()
            ? ""
            : YamlText.of(Map.of("name", loaded.name()))
                + YamlText.of(composeLoader.project.orElseThrow().root()));
  }

  /** Returns the merged files. Each node knows its file, and its text before interpolation. */
  public static Optional<Node> tree(
      String name, Dialect dialect, StackSource request, Sources sources) {
    try {
      return new ComposeLoader(dialect, request, sources)
          .loader
          .load(Optional.of(name))
          .map(Project::root);
    } catch (LoadException _) {
      return Optional.empty();
    }
  }

  /** Returns the variables that the env files define. */
  public static Map<String, String> fileVariables(
      Dialect dialect, StackSource request, Sources sources) {
    try {
      return new ComposeLoader(dialect, request, sources).loader.fileVariables();
    } catch (LoadException _) {
      return Map.of();
    }
  }

  /** Returns the profiles for a run of the service. As in Compose, it enables its own. */
  public static List<String> profilesFor(
      String service, String name, Dialect dialect, StackSource request, Sources sources) {
    ComposeLoader composeLoader = new ComposeLoader(dialect, request, sources);
    composeLoader.run(Optional.of(name), Set.of());
    return composeLoader.loader.profilesFor(service);
  }

  private LoadedStack run(Optional<String> name, Set<String> priorBinds) {
    var result =
        new Converted(
            new StackSpecs(List.of(), List.of(), List.of(), List.of()),
            List.of(),
            Map.of(),
            List.of(),
            List.of(),
            Map.of(),
            List.of(),
            Map.of(),
            Set.of());
    try {
      project = loader.load(name);
      result = project.map(merged -> Converter.convert(merged, priorBinds, images)).orElse(result);
      recording.refuseSentLinks();
    } catch (LoadException e) {
      e.addTo(notes);
    }
    return new LoadedStack(
        name.orElse(loader.name()),
        result.specs(),
        notes.all(),
        List.copyOf(recording.missing),
        loader.uses(),
        result.supplies(),
        loader
            .keptSource(recording.files, recording.variables, result.supplies())
            .withNames(Optional.of(result.names()))
            .withRecipes(List.copyOf(recording.recipes.values())),
        result.places(),
        result.mountedConfigs(),
        result.binds(),
        loader.inactiveServices(),
        result.builds(),
        result.unbuilt(),
        result.keepDigest());
  }
}
