package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.SentLogins;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks the images that a rollback returns to. It only warns, because nodes may have them. */
public record RestoredImages(Stack stack, StackPlan plan, SentLogins logins) {
  /** Omits images that run, and those without a digest, which may never have had a registry. */
  public List<ImagePins.Lookup> lookups() {
    List<String> changed = plan.changes().stream().map(StackPlan.Change::name).toList();
    List<ServiceSpec> restored =
        stack.revisions().stream()
            .filter(revision -> plan.target().equals(Optional.of(revision.number())))
            .flatMap(revision -> revision.content().services().stream())
            .filter(spec ->
                changed.contains(spec.nameOrEmpty())
                    && ImageReference.hasDigest(spec.imageOrEmpty()))
            .toList();
    StackSpecs specs = new StackSpecs(restored, List.of(), List.of(), List.of());
    return new ImagePins(
            stack,
            specs,
            Optional.of(DeployRequest.ResolveImage.CHANGED),
            Set.of(),
            logins,
            _ -> true)
        .lookups();
  }

  public StackPlan planWithWarnings(Map<ImagePins.Lookup, HostEngine.Answer> answers) {
    List<Note> notes = new ArrayList<>(plan.notes());
    for (ImagePins.Lookup lookup : lookups()) {
      if (answers.get(lookup) instanceof HostEngine.Failed failed
          && failed.error() != RegistryError.UNAVAILABLE) {
        notes.add(
            Note.warning(
                "the registry refused %s: %s. Nodes that lack it may be unable to start it: check the login, or push the image"
                    .formatted(lookup.image(), failed.reason())));
      }
    }
    return plan.withNotes(notes);
  }
}
