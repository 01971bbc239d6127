package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.compose.LoadedStack;
import dev.waggle.manager.adapter.rest.stack.StacksResource.PlannedStack;
import dev.waggle.manager.core.commands.stack.SecondStack;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.commands.stackkey.KeyValues;
import dev.waggle.manager.core.commands.stackvalues.KeptInputs;
import dev.waggle.manager.core.commands.stackvalues.MergedValues;
import dev.waggle.manager.core.commands.stackvalues.ValueMerge;
import dev.waggle.manager.core.commands.stackvalues.ValueUpdate;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackDeployed;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValuesRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code waggle stack env set} and {@code unset}: a deploy of the newest revision's files that
 * builds nothing, and writes only the services that the values change. Values that change nothing
 * deployed are only stored.
 *
 * @param files empty if the stack has none
 * @param affected empty if nothing deployed changes
 */
public record ValueChange(
    StackWrites writes,
    Stack stack,
    MergedValues values,
    Optional<StackFiles> files,
    Optional<Affected> affected) {
  /**
   * @param oldNotes what the files get with the former values, too. That includes each build
   */
  public record Affected(Set<String> services, List<PayloadSpec> payloads, List<Note> oldNotes) {}

  public static ValueChange load(StackWrites writes, Stack stack, ValuesRequest request) {
    if (request.set().isEmpty()) {
      throw RejectedException.badParameter("Set is empty: name a value");
    }
    Optional<StackRevision> origin = stack.newest().flatMap(stack::originOf);
    DeployRequest deploy =
        deploy(stack, origin.flatMap(StackRevision::source).orElse(KeptSource.NONE), request);
    if (origin.isPresent()) {
      StackFiles files = writes.loadOnce(stack, deploy);
      return new ValueChange(
          writes,
          stack,
          files.values(),
          Optional.of(files),
          files.refusal().isPresent() ? Optional.empty() : affected(stack, origin.get(), files));
    }
    MergedValues values =
        new ValueMerge(
                stack,
                deploy,
                writes.isKey(),
                SecondStack.environment(stack, deploy, writes.isKey()))
            .withoutFiles();
    if (writes.isKey()) {
      new KeyValues(stack, values.uses()).checkRequest(values);
    }
    return new ValueChange(writes, stack, values, Optional.empty(), Optional.empty());
  }

  private static DeployRequest deploy(Stack stack, KeptSource kept, ValuesRequest request) {
    boolean choosesFiles =
        request.set().stream().anyMatch(one -> one.name().endsWith(ValueKey.FILES));
    return DeployRequest.of(KeptSource.NONE.source())
        .withCompose(choosesFiles ? List.of() : kept.chosenFiles())
        .withFiles(kept.composeTexts())
        .withDirectory(stack.directory())
        .withKeep(KeptInputs.names(stack).inputs())
        .withSet(Optional.of(request.set()))
        .withCheckout(
            request
                .checkout()
                // It sends no files, so --stack will do for a stack that has an environment.
                .map(one ->
                    one.environment().isEmpty() ? stack.values().environment() : one.environment())
                .map(environment -> new Checkout(Optional.empty(), List.of(), true, environment)))
        .withResolveImage(Optional.of(DeployRequest.ResolveImage.CHANGED))
        .withNoPrune(Optional.of(true))
        .withCheck(request.check())
        .withMessage(request.message())
        .withStartStopped(request.startStopped())
        .withRegistryAuth(request.registryAuth())
        .withUseData(request.useData());
  }

  private static Optional<Affected> affected(Stack stack, StackRevision origin, StackFiles files) {
    ValueSheet old = new ValueSheet(stack.values());
    LoadedStack before = ValueSources.load(stack, origin, old);
    StackSpecs now = files.loaded().specs();
    Set<String> names = new TreeSet<>();
    for (ServiceSpec spec : now.services()) {
      String name = spec.nameOrEmpty();
      Optional<ServiceSpec> written = before.service(name);
      boolean isLeftOut = stack.service(name).isEmpty() && written.isPresent();
      if (!isLeftOut && !written.equals(Optional.of(spec))) {
        written.ifPresent(one -> requireDeployed(stack, origin, one, old));
        names.add(name);
      }
    }
    List<PayloadSpec> payloads = SpecPatch.changedPayloads(before, files.loaded());
    return names.isEmpty() && payloads.isEmpty()
        ? Optional.empty()
        : Optional.of(new Affected(names, payloads, before.notes()));
  }

  /** After {@code --only} the files may have more for the other services than a value. */
  private static void requireDeployed(
      Stack stack, StackRevision origin, ServiceSpec written, ValueSheet values) {
    String service = written.nameOrEmpty();
    stack
        .originOf(origin, service)
        .filter(last -> !last.equals(origin))
        .flatMap(last -> ValueSources.load(stack, last, values).service(service))
        .filter(deployed -> !deployed.equals(written))
        .ifPresent(_ -> {
          throw RejectedException.badParameter(
              "the last deploy had --only, and its files change more of %s than this value: deploy that service first"
                  .formatted(service));
        });
  }

  public PlannedStack plan() {
    if (affected.isPresent()) {
      return writes.plan(files.orElseThrow(), desired());
    }
    ValueUpdate update = values.update();
    return new PlannedStack(
        new StackPlan(
            stack.name(),
            stack.newestNumber(),
            Optional.empty(),
            stack.dialect(),
            "",
            List.of(),
            stack.services().size(),
            values.notes(),
            List.of(),
            List.of(),
            List.of(),
            Optional.of(update.plan()),
            Optional.empty()),
        writes.forecaster().plan(update.alone()));
  }

  public StackDeployed write() {
    if (affected.isPresent()) {
      return writes.deploy(files.orElseThrow(), desired());
    }
    writes.proposals().submit(values.update().alone());
    // A request that is sent again finds its values in place, but their rollout is still its own.
    boolean isRepeated =
        stack
            .newest()
            .map(StackRevision::check)
            .filter(check ->
                files.flatMap(one -> one.request().check()).equals(Optional.of(check))
                    && !check.isEmpty())
            .isPresent();
    return new StackDeployed(stack.newestNumber(), isRepeated, values.notes(), Optional.empty());
  }

  /** The other services stay as they run, also if somebody has scaled them. */
  private DesiredStack desired() {
    DesiredStack wanted = writes.desired(files.orElseThrow());
    Map<String, ServiceSpec> running =
        stack.content().services().stream()
            .collect(
                Collectors.toMap(
                    ServiceSpec::nameOrEmpty,
                    spec -> SpecPatch.following(spec, affected.orElseThrow().payloads())));
    List<Note> notes =
        wanted.notes().stream()
            .filter(note -> note.isError() || !affected.orElseThrow().oldNotes().contains(note))
            .toList();
    return wanted
        .withNotes(notes)
        .withServices(
            wanted.services().stream()
                .flatMap(spec ->
                    affected.orElseThrow().services().contains(spec.nameOrEmpty())
                        ? Stream.of(spec)
                        : Stream.ofNullable(running.get(spec.nameOrEmpty())))
                .toList());
  }
}
