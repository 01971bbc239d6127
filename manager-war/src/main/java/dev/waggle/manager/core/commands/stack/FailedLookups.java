package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.membership.cluster.HostEngine.Failed;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.RegistryPrefix;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.protocol.data.DataQuery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a deploy goes on without an image's digest. A registry's refusal stops it, unless
 * the image exists only on the nodes, its fixed tag was deleted while it runs by digest, or its
 * {@code pull_policy} keeps it. Without an answer it goes on, but a deployed tag may have moved.
 */
public final class FailedLookups {
  private final ImagePins pins;
  private final List<Miss> misses = new ArrayList<>();

  /**
   * @param deployed the service's image, if it has the same name. It may have a digest
   * @param isKept whether the deploy would not have used the answer
   */
  private record Miss(
      String image, Failed answer, Optional<String> deployed, boolean hasBuild, boolean isKept) {
    boolean isRefusal() {
      return answer.error() != RegistryError.UNAVAILABLE;
    }

    boolean keepsDigest() {
      return deployed.filter(ImageReference::hasDigest).isPresent();
    }

    /**
     * Some registries answer 404 to a bad login, which would hide that "stable" has moved. So only
     * a tag with a digit, such as a version or a commit, counts as fixed.
     */
    boolean isDeletedFixedTag() {
      return answer.error() == RegistryError.NOT_FOUND
          && keepsDigest()
          && ImageReference.tag(image).orElse("").chars().anyMatch(Character::isDigit);
    }

    String consequence() {
      if (keepsDigest()) {
        return "The digest that runs is kept"
            + (isRefusal()
                ? ", but nodes may be unable to pull it: check the login, or push the image"
                : "");
      }
      return (isRefusal() ? "Each node needs its own copy" : "Nodes may run different versions")
          + (hasBuild
              ? ". To build it, deploy with --build"
              : ". For local images use --resolve-image never");
    }

    String remedy() {
      return answer.error() == RegistryError.DENIED
          ? "Check the name, then run \"docker login\" and deploy with --with-registry-auth, or renew the registry secret"
          : "Check the tag and the login, or push the image";
    }
  }

  public FailedLookups(
      ImagePins pins, Map<ImagePins.Lookup, HostEngine.Answer> answers, List<String> unbuilt) {
    this.pins = pins;
    for (ServiceSpec spec : pins.specs().services()) {
      if (pins.lookup(spec).map(answers::get).orElse(null) instanceof Failed failed) {
        misses.add(
            new Miss(
                spec.imageOrEmpty(),
                failed,
                pins.deployedWithImage(spec).map(ServiceSpec::imageOrEmpty),
                unbuilt.contains(spec.imageOrEmpty()),
                pins.isKept(spec)));
      }
    }
  }

  /**
   * Returns the warnings. It may ask the nodes, which takes seconds.
   *
   * @throws RejectedException if the nodes would run no image, or perhaps an outdated one
   */
  public List<Note> check(NodeDisks disks) {
    List<Miss> refused =
        misses.stream()
            .filter(miss -> miss.isRefusal() && !miss.isDeletedFixedTag() && !miss.isKept())
            .toList();
    List<Miss> unanswered =
        misses.stream()
            .filter(miss -> !miss.isRefusal() && !miss.isKept() && miss.deployed().isPresent())
            .toList();
    List<String> asked =
        images(
            Stream.concat(refused.stream(), unanswered.stream().filter(miss -> !miss.keepsDigest()))
                .toList());
    Inventory nodes =
        asked.isEmpty()
            ? Inventory.NONE
            : disks.ask(
                pins.stack().state().nodes().values(),
                new DataQuery(List.of(), List.of(), asked, List.of()));
    List<Miss> fatal = refused.stream().filter(miss -> !mayRunFromNodes(miss, nodes)).toList();
    if (!fatal.isEmpty()) {
      throw refusal(fatal);
    }
    List<Miss> unknown = unanswered.stream().filter(miss -> mayBeOutdated(miss, nodes)).toList();
    return misses.stream()
        .filter(miss -> !ImageReference.hasDigest(miss.image()))
        .collect(
            Collectors.groupingBy(
                miss -> List.of(miss.answer(), miss.keepsDigest()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .map(alike ->
            Collections.disjoint(alike, unknown) ? warning(alike) : warning(alike).asDoubt())
        .toList();
  }

  private boolean mayRunFromNodes(Miss miss, Inventory nodes) {
    String image = miss.image();
    boolean mayExist =
        miss.deployed().isPresent()
            || nodes.reports().values().stream()
                .anyMatch(report -> report.imageVolumes().containsKey(image))
            || pins.stack().state().nodes().stream()
                .anyMatch(node ->
                    node.status().state() != NodeState.DOWN
                        && nodes.silent().containsKey(node.id()));
    return mayExist && (ImageReference.hasDigest(image) || !mayBeOutdated(miss, nodes));
  }

  private static boolean mayBeOutdated(Miss miss, Inventory nodes) {
    if (miss.keepsDigest()) {
      return true; // the registry has served this tag before
    }
    String image = miss.image();
    List<Boolean> fromRegistry =
        nodes.reports().values().stream()
            .flatMap(report -> Stream.ofNullable(report.imagesFromRegistry().get(image)))
            .toList();
    if (miss.answer().error() == RegistryError.NOT_FOUND) {
      // After "docker tag nginx:1 nginx:mine" the image counts as the registry's, too.
      return fromRegistry.contains(true) && ImageReference.tag(image).equals(Optional.of("latest"));
    }
    // If no node can tell, the name does: that of a local build rarely has a registry's host.
    return fromRegistry.isEmpty()
        ? !RegistryPrefix.hostOf(image).equals(RegistryPrefix.HUB)
        : fromRegistry.contains(true);
  }

  /** The CLI reads the names from this message, to build those images. */
  private static RejectedException refusal(List<Miss> fatal) {
    Miss first = fatal.getFirst();
    List<Miss> alike = fatal.stream().filter(miss -> miss.answer().equals(first.answer())).toList();
    return RejectedException.badParameter(
        "%s%s. %s. %s"
            .formatted(
                FrozenText.REGISTRY_REFUSED.text(Words.names(images(alike))),
                first.answer().reason(),
                first.remedy()
                    + (alike.stream().anyMatch(Miss::hasBuild)
                        ? ". To build it instead, deploy with --build"
                        : ""),
                fatal.stream().anyMatch(Miss::keepsDigest)
                    ? "--resolve-image never keeps a digest that runs, so it deploys no new image under the same tag"
                    : "To run what the nodes have, use --resolve-image never"));
  }

  private static Note warning(List<Miss> alike) {
    Miss first = alike.getFirst();
    Note warning =
        Note.warning(
            "no registry gave the digest of %s: %s. %s"
                .formatted(
                    Words.names(images(alike)), first.answer().reason(), first.consequence()));
    return alike.stream().allMatch(Miss::isKept) ? warning.asAdvice() : warning;
  }

  private static List<String> images(List<Miss> misses) {
    return misses.stream().map(Miss::image).distinct().toList();
  }
}
