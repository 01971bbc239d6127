package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValueUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Gives a stack's services the images that those of the same names run in another stack. */
public record ImagesFrom(Stack stack, Stack other) {
  public static Optional<ImagesFrom> of(Stack stack, DeployRequest request, boolean isKey) {
    String name = request.imagesFrom().orElse(null);
    if (name == null) {
      return Optional.empty();
    }
    if (isKey) {
      throw new RejectedException(
          Rejection.forbidden(
              "a key cannot read another stack: name the image in the file, or let an administrator use --images-from"));
    }
    Stack other = Stack.existing(stack.state(), name).orThrow();
    if (request.images().isPresent()) {
      throw RejectedException.badParameter("give only one of Images and ImagesFrom");
    }
    // Until then its specs may name images that have never run.
    if (other
        .newest()
        .filter(newest -> newest.summary().state() != Rollout.CONVERGED)
        .isPresent()) {
      throw RejectedException.badParameter(
          "the newest revision of %1$s has not converged, so its images are not released: see \"waggle stack ps %1$s\""
              .formatted(name));
    }
    return Optional.of(new ImagesFrom(stack, other));
  }

  /** Adds the stored images. A service that the other stack lacks keeps its image. */
  public DeployRequest withImages(DeployRequest request) {
    Map<String, String> images = new TreeMap<>();
    for (Stack from : List.of(stack, other)) {
      for (Service service : from.services()) {
        String name = stack.name() + "_" + from.shortName(service.name());
        String image = service.spec().imageOrEmpty();
        images.compute(name, (_, _) -> StoredImageName.isReserved(image) ? image : null);
      }
    }
    return request
        .withImages(Optional.of(images))
        .withResolveImage(
            request.resolveImage().or(() -> Optional.of(DeployRequest.ResolveImage.CHANGED)));
  }

  /**
   * The other stack's values of the variables that only name images, such as a tag. Without them
   * the next deploy would go back to the old images.
   */
  public List<Assignment> variables(DeployRequest request, Map<Input, Set<ValueUse>> uses) {
    ValueSheet theirs = new ValueSheet(other.values());
    return uses.entrySet().stream()
        .filter(use ->
            use.getKey().kind() == Input.Kind.VARIABLE
                && use.getValue().contains(ValueUse.IMAGE)
                && Set.of(ValueUse.IMAGE, ValueUse.EXTENSION).containsAll(use.getValue()))
        .map(use -> use.getKey().name())
        .filter(name -> !request.variables().containsKey(name) && !name.startsWith("COMPOSE_"))
        .sorted()
        .flatMap(
            name -> theirs.variable(name).map(one -> Assignment.set(name, one.literal())).stream())
        .toList();
  }

  /** Adds the other stack's digests. */
  public StackSpecs pin(StackSpecs specs) {
    return specs.withServices(
        specs.services().stream()
            .map(spec ->
                twin(spec)
                    .filter(twin -> ImageReference.hasDigest(twin.imageOrEmpty()))
                    .map(twin -> ImagePins.withImageOf(spec, twin))
                    .orElse(spec))
            .toList());
  }

  /** Says which services cannot get their image from there. */
  public List<Note> notes(StackSpecs specs, Map<String, Note> places) {
    List<Note> notes = new ArrayList<>();
    for (ServiceSpec spec : specs.services()) {
      Note place = places.getOrDefault(spec.nameOrEmpty(), Note.info(""));
      String written = spec.imageOrEmpty();
      String theirs = twin(spec).map(ServiceSpec::imageOrEmpty).orElse("");
      if (theirs.isEmpty()) {
        notes.add(
            place
                .withMessage(
                    Note.Level.WARNING,
                    "stack %s has no such service, so its image is not from there"
                        .formatted(other.name()))
                .asAdvice());
      } else if (!isSame(written, theirs)) {
        notes.add(
            place.withMessage(
                Note.Level.ERROR,
                "stack %s runs %s, but these files give %s: make them agree, or leave this service out with --only"
                    .formatted(
                        other.name(),
                        ImageReference.withoutDigest(theirs),
                        written.isEmpty() ? "a build" : written)));
      } else if (!StoredImageName.isReserved(theirs) && !ImageReference.hasDigest(theirs)) {
        notes.add(
            place
                .withMessage(
                    Note.Level.WARNING,
                    "stack %s runs %s without a digest, so only the tag is the same. To pin it, deploy that stack with --resolve-image always"
                        .formatted(other.name(), theirs))
                .asAdvice());
      }
    }
    if (specs.services().stream().allMatch(spec -> twin(spec).isEmpty())) {
      notes.add(
          Note.info("")
              .withMessage(
                  Note.Level.ERROR,
                  "stack %s has none of these services: give --images-from a stack of this project"
                      .formatted(other.name())));
    }
    return notes;
  }

  /** A stored image's tag is its content's hash, whichever stack has named it. */
  private static boolean isSame(String written, String theirs) {
    if (StoredImageName.isReserved(written) && StoredImageName.isReserved(theirs)) {
      return ImageReference.tag(written).equals(ImageReference.tag(theirs));
    }
    return ImageReference.key(written)
        .equals(
            ImageReference.key(
                ImageReference.hasDigest(written) ? theirs : ImageReference.withoutDigest(theirs)));
  }

  private Optional<ServiceSpec> twin(ServiceSpec spec) {
    return other
        .service(other.name() + "_" + stack.shortName(spec.nameOrEmpty()))
        .map(Service::spec);
  }
}
