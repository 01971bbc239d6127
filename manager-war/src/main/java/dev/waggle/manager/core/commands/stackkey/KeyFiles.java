package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.stack.WrittenBind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses a key's files before the leader looks anything up for them. {@link KeyRule} would refuse
 * them, too, but an earlier error could tell what is on a node, or confirm a guess of a secret.
 */
public final class KeyFiles {
  private KeyFiles() {}

  public static void check(
      Stack stack, StackSpecs specs, List<WrittenBind> binds, Map<String, Note> places) {
    StackReach.requireNoRoot(stack);
    KeyRefusals refusals = new KeyRefusals(places, Optional.empty());
    for (WrittenBind bind : binds) {
      if (bind.relative().filter(path -> isOfProject(stack, path)).isEmpty()
          && !isDeployed(stack, specs, bind)) {
        refusals.add(bind.place(), "a key cannot change Mounts." + bind.target());
      }
    }
    Stream.<PayloadSpec>concat(specs.secrets().stream(), specs.configs().stream())
        .filter(spec ->
            StackPayloads.current(stack.state(), spec instanceof SecretSpec, spec.nameOrEmpty())
                .filter(stored -> !stack.owns(stored.labelsOrEmpty()))
                .isPresent())
        .forEach(spec ->
            refusals.ofObject(
                spec instanceof SecretSpec ? "secret" : "config",
                spec.nameOrEmpty(),
                "it is not of this stack: declare it external"));
    // The lookup of an image would send it to the registry that its label names.
    specs.secrets().stream()
        .filter(spec ->
            !Labels.registry(spec)
                .equals(
                    StackPayloads.current(stack.state(), true, spec.nameOrEmpty())
                        .flatMap(Labels::registry)))
        .forEach(spec ->
            refusals.ofObject(
                "secret", spec.nameOrEmpty(), "a key cannot change a registry's login"));
    refusals.throwIfAny();
  }

  private static boolean isOfProject(Stack stack, String path) {
    return ProjectPaths.isInside(path) || stack.memory().directories().containsKey(path);
  }

  private static boolean isDeployed(Stack stack, StackSpecs specs, WrittenBind bind) {
    List<Optional<String>> deployed =
        stack.services().stream()
            .flatMap(service -> Ownership.mounts(service.spec()).stream())
            .map(Mount::source)
            .toList();
    return specs.services().stream()
        .filter(spec -> spec.nameOrEmpty().equals(bind.service()))
        .flatMap(spec -> Ownership.mounts(spec).stream())
        .filter(mount -> mount.target().orElse("").equals(bind.target()))
        .allMatch(mount -> deployed.contains(mount.source()));
  }
}
