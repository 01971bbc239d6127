package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.data.deploy.BindSources;
import dev.waggle.manager.core.commands.data.deploy.Specs;
import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.commands.stack.desired.SentLogins;
import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.StackContent;
import dev.waggle.model.stack.StackPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a rollback's desired state from a stored revision. Nothing is parsed or pulled. */
public final class RollbackTarget {
  private RollbackTarget() {}

  public static StackRevision choose(Stack stack, RollbackRequest request) {
    Stack seen = request.from().map(from -> FailedRelease.of(stack, from).stack()).orElse(stack);
    return request
        .revision()
        .map(number -> stack.revision(number).orThrow())
        .or(() ->
            stack.newest().filter(newest -> request.from().isEmpty() && hasDrifted(stack, newest)))
        .or(() -> Stack.lastGood(seen.revisions()))
        .orElseThrow(() ->
            RejectedException.badParameter(
                "stack "
                    + stack.name()
                    + " has no earlier revision that worked: deploy another file, or remove the stack with \"docker stack rm\""));
  }

  public static DesiredStack of(Stack stack, RollbackRequest request) {
    StackRevision target = choose(stack, request);
    List<Note> notes =
        new ArrayList<>(List.of(Note.info("data in volumes is not restored, and no job runs")));
    if (!target.hasConverged()) {
      notes.add(Note.warning("revision " + target.number() + " did not converge"));
    } else if (!target.hasWorked()) {
      notes.add(Note.warning("revision " + target.number() + " has never run: a node was away"));
    }
    StackContent content = target.content();
    List<String> spared = new ArrayList<>(spared(stack, target));
    Optional<FailedRelease> failed = request.from().map(from -> FailedRelease.of(stack, from));
    List<String> ofOthers = failed.map(one -> one.ofOthers(target)).orElse(List.of());
    spared.addAll(ofOthers);
    if (failed.isPresent()) {
      // Nobody is there to consent to the empty data, and the other services must not wait.
      stack.services().stream()
          .filter(service -> Stopped.isByReset(service.spec()))
          .forEach(service -> spared.add(service.name()));
    }
    List<ServiceSpec> services =
        content.services().stream().filter(spec -> !spared.contains(spec.nameOrEmpty())).toList();

    Set<String> foreignPayloads =
        payloadNames(
            ofOthers.stream().flatMap(name -> stack.service(name).stream()).map(Service::spec));
    foreignPayloads.removeAll(payloadNames(services.stream()));
    services.forEach(spec ->
        UsedPayloads.missing(stack.state(), PayloadReferences.resolved(stack.state(), spec))
            .ifPresent(missing -> {
              throw RejectedException.badParameter(
                  "revision %s cannot be restored: %s. Deploy its files again, or choose another revision"
                      .formatted(target.number(), missing.reason()));
            }));
    Optional<String> project = Optional.ofNullable(Stack.memoryOf(target).directories().get("."));
    if (project.isPresent()
        && services.stream()
            .flatMap(spec -> Specs.mounts(spec).stream())
            .anyMatch(mount -> mount.source().equals(project))) {
      notes.add(
          Note.warning(
                  "tasks mount %s, whose files do not roll back: if it holds code, restore that there"
                      .formatted(Printable.line(project.get())))
              .asAdvice());
    }
    List<PayloadSpec> payloads =
        content.payloads().stream()
            .filter(owned -> !foreignPayloads.contains(owned.name()))
            .flatMap(owned -> StackPayloads.of(stack.state(), owned).stream())
            // Tokens expire, so the newest registry credentials stay.
            .filter(spec -> Labels.registry(spec).isEmpty())
            .toList();
    Set<Optional<String>> usedNetworks =
        services.stream()
            .flatMap(spec -> spec.taskNetworks().stream())
            .map(NetworkAttachmentConfig::target)
            .collect(Collectors.toSet());
    return new DesiredStack(
        services,
        content.networks().stream()
            .filter(network -> usedNetworks.contains(network.name()))
            .toList(),
        payloads,
        true,
        List.of(),
        target.summary().dialect(),
        target.source(),
        Map.of(),
        notes,
        Optional.of(target),
        BindSources.merge(stack.memory(), Stack.memoryOf(target)).withRules(stack.memory().rules()),
        DataScan.NONE,
        spared,
        SentLogins.of(request.registryAuth()),
        Optional.empty());
  }

  private static Set<String> payloadNames(Stream<ServiceSpec> services) {
    return services
        .map(spec -> spec.taskTemplateOrEmpty().containerOrEmpty())
        .flatMap(container ->
            Stream.concat(
                container.secretsOrEmpty().stream().map(SecretReference::secretName),
                container.configsOrEmpty().stream().map(ConfigReference::configName)))
        .flatMap(Optional::stream)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the services that the target left alone, unless they were changed or pruned since. */
  private static List<String> spared(Stack stack, StackRevision target) {
    List<String> changed =
        Drift.of(stack, target).stream()
            .filter(change -> change.type().equals("service"))
            .map(StackPlan.Change::name)
            .toList();
    return target.leftOver().stream()
        .filter(name ->
            stack.service(name).isPresent()
                ? !changed.contains(name)
                : !wasPruned(stack, target, name))
        .toList();
  }

  /** A removal by hand first shows in a revision that was found, or in none. */
  private static boolean wasPruned(Stack stack, StackRevision target, String name) {
    return stack.revisions().stream()
        .filter(later -> later.number() > target.number())
        .filter(later ->
            later.content().services().stream().noneMatch(spec -> spec.nameOrEmpty().equals(name)))
        .min(Comparator.comparingLong(StackRevision::number))
        .filter(first -> first.summary().origin() != RevisionSummary.Origin.FOUND)
        .isPresent();
  }

  /** Whether the stack drifted from its newest revision, so that a rollback returns to that. */
  private static boolean hasDrifted(Stack stack, StackRevision newest) {
    return newest.hasWorked()
        && Drift.of(stack, newest).stream()
            .anyMatch(change ->
                Drift.isBeyondScaling(change) && !newest.leftOver().contains(change.name()));
  }
}
