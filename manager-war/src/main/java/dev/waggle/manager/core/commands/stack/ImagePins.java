package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.SentLogins;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.RegistryAccount;
import dev.waggle.model.policy.RegistryPrefix;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.DeployRequest.ResolveImage;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pins images to digests as {@code docker stack deploy} does, so that switching between the two
 * commands restarts nothing.
 *
 * @param mode the option, if it was given. It overrides {@code pull_policy}
 * @param keepDigest the services with {@code pull_policy: missing}
 * @param isAsked selects the services whose images may be looked up
 */
public record ImagePins(
    Stack stack,
    StackSpecs specs,
    Optional<ResolveImage> mode,
    Set<String> keepDigest,
    SentLogins sent,
    Predicate<String> isAsked) {
  /** A digest lookup at a registry. */
  public record Lookup(String image, List<String> logins) {
    @Override
    public String toString() {
      return image;
    }
  }

  public List<Lookup> lookups() {
    return specs.services().stream().flatMap(spec -> lookup(spec).stream()).distinct().toList();
  }

  Optional<Lookup> lookup(ServiceSpec spec) {
    boolean needsLookup =
        switch (mode.orElse(ResolveImage.ALWAYS)) {
          case ALWAYS -> true;
          case CHANGED -> deployedWithImage(spec).isEmpty();
          case NEVER -> false;
        };
    String image = spec.imageOrEmpty();
    return needsLookup
            && isAsked.test(spec.nameOrEmpty())
            && ImageReference.repository(image).isPresent()
            && !StoredImageName.isReserved(image)
        ? Optional.of(new Lookup(image, logins(spec)))
        : Optional.empty();
  }

  /** Returns the logins that the nodes will pull with after this deploy. */
  private List<String> logins(ServiceSpec spec) {
    Optional<String> own =
        sent.forImageOf(spec)
            .or(() ->
                stack
                    .service(spec.nameOrEmpty())
                    .flatMap(service -> RegistryLogin.forRegistryOf(service, spec)));
    return Stream.concat(secretLogin(spec).stream(), own.stream()).toList();
  }

  private Optional<String> secretLogin(ServiceSpec spec) {
    return RegistryPrefix.covering(spec.imageOrEmpty()).stream()
        .flatMap(prefix ->
            Stream.concat(
                specs.secrets().stream()
                    .filter(secret -> Labels.registry(secret).equals(Optional.of(prefix))),
                stack.state().registrySecret(prefix).map(Secret::spec).stream()))
        .flatMap(secret -> secret.data().stream())
        .findFirst()
        .map(data -> RegistryAccount.of(data).authFor(spec.imageOrEmpty()));
  }

  /** Adds the digests. If a lookup failed, an unchanged image keeps its deployed digest. */
  public List<ServiceSpec> pinned(Map<Lookup, HostEngine.Answer> answers) {
    return specs.services().stream().map(spec -> pinned(spec, answers)).toList();
  }

  private ServiceSpec pinned(ServiceSpec spec, Map<Lookup, HostEngine.Answer> answers) {
    ServiceSpec asDeployed =
        deployedWithImage(spec).map(deployed -> withImageOf(spec, deployed)).orElse(spec);
    return isKept(spec) ? asDeployed : resolved(spec, answers).orElse(asDeployed);
  }

  /** The spec with the digest that its registry has now. */
  private Optional<ServiceSpec> resolved(ServiceSpec spec, Map<Lookup, HostEngine.Answer> answers) {
    String image = spec.imageOrEmpty();
    return lookup(spec)
        .map(answers::get)
        .flatMap(HostEngine.Answer::found)
        .map(manifest ->
            withDigest(
                spec,
                ImageReference.hasDigest(image) ? image : image + "@" + manifest.digest(),
                manifest.platforms()));
  }

  /** Whether its {@code pull_policy} keeps the deployed image, whatever the registry answers. */
  boolean isKept(ServiceSpec spec) {
    return deployedWithImage(spec).filter(deployed -> isKeptFor(spec, deployed)).isPresent();
  }

  /** The deployed service's line decides. If {@code --only} leaves that out, the other's does. */
  private boolean isKeptFor(ServiceSpec spec, ServiceSpec deployed) {
    boolean isInFile =
        specs.services().stream().anyMatch(one -> one.name().equals(deployed.name()));
    return mode.isEmpty() && keepDigest.contains((isInFile ? deployed : spec).nameOrEmpty());
  }

  /** Tells of unchanged tags that now mean another image. The option makes that the user's wish. */
  public List<Note> movedTags(Map<Lookup, HostEngine.Answer> answers, Map<String, Note> places) {
    List<Note> notes = new ArrayList<>();
    for (ServiceSpec spec : specs.services()) {
      ServiceSpec deployed = deployedWithImage(spec).orElse(null);
      if (mode.isPresent()
          || deployed == null
          || resolved(spec, answers).stream()
              .allMatch(newest -> newest.imageOrEmpty().equals(deployed.imageOrEmpty()))) {
        continue;
      }
      Note place = places.getOrDefault(spec.nameOrEmpty(), Note.info(""));
      String image = spec.imageOrEmpty();
      boolean hasMoved = ImageReference.hasDigest(deployed.imageOrEmpty());
      if (isKept(spec)) {
        String text =
            hasMoved
                ? "a newer image of %s exists, and pull_policy keeps the deployed one. To take it, deploy with --resolve-image always"
                : "%s runs without a digest, so nodes may run different versions. To pin it, deploy with --resolve-image always";
        notes.add(place.withMessage(Note.Level.INFO, text.formatted(image)));
      } else if (hasMoved && !deployed.isJob() && Labels.policies(deployed).pinned()) {
        String text =
            "the tag %s has moved, so a deploy restarts this service, which has pinned data. To keep the deployed image, %sadd \"pull_policy: missing\""
                .formatted(image, ImageReference.isLatest(image) ? "name its version, and " : "");
        notes.add(place.withMessage(Note.Level.WARNING, text).asAdvice());
      }
    }
    return notes;
  }

  /** Returns the sent logins, marked as checked for the services whose lookup succeeded. */
  public SentLogins checkedLogins(Map<Lookup, HostEngine.Answer> answers) {
    return sent.checkedFor(
        specs.services().stream()
            .filter(spec -> resolved(spec, answers).isPresent())
            .map(ServiceSpec::nameOrEmpty)
            .collect(Collectors.toSet()));
  }

  /** The service, or else one that keeps its tag: under Compose the two would share an image. */
  Optional<ServiceSpec> deployedWithImage(ServiceSpec spec) {
    return Stream.concat(
            stack.service(spec.nameOrEmpty()).map(Service::spec).stream(),
            stack.services().stream().map(Service::spec).filter(other -> isKeptFor(spec, other)))
        .filter(deployed -> (deployed.imageOrEmpty() + "@").startsWith(spec.imageOrEmpty() + "@"))
        .findFirst();
  }

  static ServiceSpec withImageOf(ServiceSpec spec, ServiceSpec deployed) {
    return withDigest(
        spec,
        deployed.imageOrEmpty(),
        deployed.taskTemplateOrEmpty().placementOrDefault().platformsOrEmpty());
  }

  private static ServiceSpec withDigest(ServiceSpec spec, String image, List<Platform> platforms) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    task = task.withContainerSpec(Optional.of(task.containerOrEmpty().withImage(image)));
    return spec.withTaskTemplate(
        Optional.of(
            platforms.isEmpty()
                ? task
                : task.withPlacement(task.placementOrDefault().withPlatforms(platforms))));
  }
}
