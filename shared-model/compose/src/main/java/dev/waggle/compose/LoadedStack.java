package dev.waggle.compose;

import dev.waggle.compose.convert.Build;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.stack.WrittenBind;
import java.util.List;
import java.util.Map;

/**
 * The result of loading a stack. With an error among the notes, the specs are incomplete.
 *
 * @param missing files and required variables that were not there; each has an error, too
 * @param places where each service is defined, by its name in the swarm, as a note without text. It
 *     also has the labels, by {@code TraefikLabels.place}
 * @param mountedConfigs the names of the configs that replace binds
 * @param inactive the services that have no active profile, by their names in the swarm
 * @param builds by the services' names in the swarm, in the order in which they must run
 * @param unbuilt the images that {@code --build} would build
 */
public record LoadedStack(
    String name,
    StackSpecs specs,
    List<Note> notes,
    List<Input> missing,
    KeptSource kept,
    Map<String, Note> places,
    List<String> mountedConfigs,
    List<WrittenBind> binds,
    List<String> inactive,
    Map<String, Build> builds,
    List<String> unbuilt) {
  public boolean isRefused() {
    return notes.stream().anyMatch(Note::isError);
  }
}
