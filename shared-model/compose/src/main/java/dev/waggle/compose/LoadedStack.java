package dev.waggle.compose;

import dev.waggle.compose.convert.Build;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.stack.WrittenBind;
import dev.waggle.model.values.ValueUse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of loading a stack. With an error among the notes, the specs are incomplete.
 *
 * @param missing files and required variables that were not there; each has an error, too
 * @param uses where the files use each variable and file, also one that is missing
 * @param supplies what fills each secret and config, also if no later load can restore it
 * @param places where each service is defined, by its name in the swarm, as a note without text. It
 *     also has the labels, by {@code TraefikLabels.place}, and keys and definitions by {@link
 *     Note#placeOf}
 * @param mountedConfigs the names of the configs that replace binds
 * @param inactive the services that have no active profile, by their names in the swarm
 * @param builds by the services' names in the swarm, in the order in which they must run
 * @param unbuilt the images that {@code --build} would build
 * @param keepDigest the services with {@code pull_policy: missing}, by their names in the swarm
 */
public record LoadedStack(
    String name,
    StackSpecs specs,
    List<Note> notes,
    List<Input> missing,
    Map<Input, Set<ValueUse>> uses,
    List<PayloadOrigin> supplies,
    KeptSource kept,
    Map<String, Note> places,
    List<String> mountedConfigs,
    List<WrittenBind> binds,
    List<String> inactive,
    Map<String, Build> builds,
    List<String> unbuilt,
    Set<String> keepDigest) {
  public Optional<ServiceSpec> service(String inSwarm) {
    return specs.services().stream().filter(spec -> spec.nameOrEmpty().equals(inSwarm)).findFirst();
  }

  /** The services whose builds give this one its image, which may be another service's. */
  public Set<String> buildsFor(String service) {
    Optional<String> repository =
        service(service)
            .flatMap(spec -> StoredImageName.parse(spec.imageOrEmpty()))
            .map(StoredImageName::repository);
    Set<String> needed = new HashSet<>();

    Set<String> contexts = new HashSet<>();
    for (String builder : List.copyOf(builds.keySet()).reversed()) {
      if (repository.equals(Optional.of(BuiltImages.repository(builder)))
          || contexts.contains(Build.SERVICE + builder)) {
        needed.add(builder);
        contexts.addAll(Objects.requireNonNull(builds.get(builder)).contexts().values());
      }
    }
    return needed;
  }

  public LoadedStack withNotes(List<Note> others) {
    return with(specs, others);
  }

  public LoadedStack withSpecs(StackSpecs others) {
    return with(others, notes);
  }

  private LoadedStack with(StackSpecs newSpecs, List<Note> newNotes) {
    return new LoadedStack(
        name,
        newSpecs,
        newNotes,
        missing,
        uses,
        supplies,
        kept,
        places,
        mountedConfigs,
        binds,
        inactive,
        builds,
        unbuilt,
        keepDigest);
  }

  /** The paths of the files that have become configs, by those configs' names. */
  public Map<String, String> mountedFiles() {
    return supplies.stream()
        .filter(supply -> !supply.secret() && mountedConfigs.contains(supply.name()))
        .collect(
            Collectors.toMap(
                PayloadOrigin::name, supply -> supply.input().name(), (first, _) -> first));
  }

  public boolean isRefused() {
    return notes.stream().anyMatch(Note::isError);
  }
}
