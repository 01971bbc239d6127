package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.compose.LoadedStack;
import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.data.deploy.Specs;
import dev.waggle.manager.core.commands.stack.FailedRelease;
import dev.waggle.manager.core.commands.stack.RollbackTarget;
import dev.waggle.manager.core.commands.stack.StackCommand;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.commands.stackkey.Evidence;
import dev.waggle.manager.core.commands.stackkey.Guard;
import dev.waggle.manager.core.commands.stackkey.KeyValues;
import dev.waggle.manager.core.commands.stackvalues.ValueRollback;
import dev.waggle.manager.core.commands.stackvalues.ValueUpdate;
import dev.waggle.manager.core.commands.stackvalues.ValueUses;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.deciders.stack.Overlap;
import dev.waggle.manager.core.deciders.stack.RevisionValues;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.ValueSheet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A rollback with the values that it is to run with. If those are not the target's, its files are
 * loaded with both, and the difference is carried over to its specs.
 */
public final class StackRollback {
  private final Stack stack;
  private final RollbackRequest request;
  private final Optional<StackKey> key;
  private UnaryOperator<DesiredStack> withValues = UnaryOperator.identity();
  private DataScan dataScan = DataScan.NONE;
  private Map<String, List<String>> builtVolumes = Map.of();
  private Guard guard;

  public StackRollback(
      Stack stack,
      RollbackRequest request,
      Optional<StackKey> key,
      NodeDisks disks,
      ImageFiles images) {
    this.stack = stack;
    this.request = request;
    this.key = key;
    guard = new Guard(key, Evidence.NONE, List.of());
    if (request.unlessConverted().orElse(false)) {
      builtVolumes = FailedRelease.builtVolumes(stack, images);
    }
    try {
      prepare(
          RollbackTarget.choose(Stack.existing(stack.state(), stack.name()).orThrow(), request));
      if (request.from().isEmpty() || request.revision().isPresent()) {
        dataScan = dataScan.withDataAtStake(stack, Map.of(), disks);
      }
    } catch (RejectedException refused) {
      // The command may find that it has been carried out before.
      withValues =
          _ -> {
            throw refused;
          };
    }
  }

  public StackCommand command() {
    return StackCommand.rollback(
        stack.name(),
        request,
        (now, wanted) -> {
          if (now.newestNumber() != stack.newestNumber()) {
            throw RejectedException.conflict(
                "stack %s has changed since the plan: nothing was done. Plan again"
                    .formatted(stack.name()));
          }
          if (request.unlessConverted().orElse(false)) {
            request
                .from()
                .ifPresent(from ->
                    FailedRelease.of(now, from).requireUnconvertedData(wanted, builtVolumes));
          }
          return withValues.apply(wanted).withDataScan(dataScan);
        },
        new LogCodec());
  }

  Guard guard() {
    return guard;
  }

  private void prepare(StackRevision target) {
    ValueRollback values =
        new ValueRollback(
            stack,
            target,
            request.from(),
            request.from().map(from -> ofOthers(from, target)).orElse(_ -> false));
    UnaryOperator<DesiredStack> patch =
        values.restoresWhatRan()
            ? UnaryOperator.identity()
            : stack
                .originOf(target)
                .map(origin -> patch(values, target, origin))
                .orElse(UnaryOperator.identity());
    ValueUpdate update = values.update(key.isPresent());
    withValues =
        wanted -> withNotes(patch.apply(wanted), values.notes()).withValues(Optional.of(update));
  }

  private LongPredicate ofOthers(long failed, StackRevision target) {
    List<String> spared = FailedRelease.of(stack, failed).ofOthers(target);
    return number -> number > failed || new Overlap(stack).changedOnly(number, spared);
  }

  private UnaryOperator<DesiredStack> patch(
      ValueRollback values, StackRevision target, StackRevision origin) {
    RevisionValues revisions = new RevisionValues(stack);
    ValueSheet ran = new ValueSheet(revisions.at(origin.number()));
    LoadedStack then = ValueSources.load(stack, origin, ran);
    values.restoreImages(ran, then.uses());
    if (values.undoesOneChange()
        && hasSameCode(
            origin,
            target,
            SpecPatch.changedPayloads(
                then, ValueSources.load(stack, origin, values.valuesFor(ran, then.uses()))))) {
      values.undoNewest();
    }
    ValueSheet today = values.valuesFor(ran, then.uses());
    LoadedStack now = ValueSources.load(stack, origin, today);
    // A service that --only has left out may have run with the values from before it.
    List<LoadedStack> earlier = new ArrayList<>(List.of(then));
    stack.revisions().stream()
        .filter(one ->
            !values.returnsToLastGood()
                && one.number() <= origin.number()
                && one.source().filter(KeptSource::isPartial).isPresent())
        .map(
            one -> ValueSources.load(stack, origin, new ValueSheet(revisions.at(one.number() - 1))))
        .forEach(earlier::add);
    now.notes().stream()
        .filter(note -> note.isError() && !then.notes().contains(note))
        .findFirst()
        .ifPresent(error -> {
          throw RejectedException.badParameter(
              "revision %s cannot run with the stack's values (%s): change them with \"waggle stack env set\", or choose another revision"
                  .formatted(target.number(), error.format()));
        });
    if (key.isEmpty() && !then.specs().equals(now.specs())) {
      DesiredStack loaded =
          RollbackTarget.of(stack, request)
              .withServices(now.specs().services())
              .withPayloads(SpecPatch.payloads(now));
      guard =
          new KeyValues(stack, new ValueUses(today, now.uses(), now.supplies()))
              .guardOfAdministrator(loaded, () -> Evidence.NONE);
    }
    return wanted -> patched(wanted, origin, earlier, now, values.returnsToLastGood());
  }

  /** Whether the newest revision differs from the target only by what values give. */
  private boolean hasSameCode(
      StackRevision origin, StackRevision target, List<PayloadSpec> ofValues) {
    StackRevision newest = stack.newest().orElseThrow();
    Map<String, Payload> texts =
        new TreeMap<>(newest.source().orElse(KeptSource.NONE).composeTexts());
    Map<String, Payload> old = new TreeMap<>(origin.source().orElseThrow().composeTexts());
    List.of(texts, old).forEach(files -> files.remove(StackSource.ONLY_FILE));
    return texts.equals(old)
        && newest
            .source()
            .flatMap(KeptSource::recipes)
            .equals(origin.source().flatMap(KeptSource::recipes))
        && target.content().services().stream()
            .allMatch(spec ->
                newest.specOf(spec.nameOrEmpty()).stream()
                    .allMatch(now -> now.imageOrEmpty().equals(spec.imageOrEmpty())))
        && target.content().payloads().stream()
            .filter(owned -> !owned.secret() && !newest.content().payloads().contains(owned))
            .allMatch(owned ->
                ofValues.stream().anyMatch(spec -> spec.nameOrEmpty().equals(owned.name())));
  }

  private DesiredStack patched(
      DesiredStack wanted,
      StackRevision origin,
      List<LoadedStack> earlier,
      LoadedStack now,
      boolean undoesFailure) {
    LoadedStack then = earlier.getFirst();
    List<PayloadSpec> changed =
        earlier.stream()
            .flatMap(old -> SpecPatch.changedPayloads(old, now).stream())
            .distinct()
            .toList();
    List<ServiceSpec> services = new ArrayList<>();
    List<Note> notes = new ArrayList<>();
    for (ServiceSpec spec : wanted.services()) {
      Optional<ServiceSpec> from = then.service(spec.nameOrEmpty());
      Optional<ServiceSpec> to = now.service(spec.nameOrEmpty());
      if (from.isEmpty() || to.isEmpty()) {
        services.add(spec);
        continue;
      }
      ServiceSpec patched = spec;
      for (LoadedStack old : earlier) {
        patched =
            SpecPatch.apply(patched, old.service(spec.nameOrEmpty()).orElse(to.get()), to.get());
      }
      // The revisions from before --only may be gone.
      if (!undoesFailure
          && wanted.target().equals(Optional.of(origin))
          && stack.service(spec.nameOrEmpty()).isPresent()) {
        patched =
            SpecPatch.keepingEnv(
                patched, stack.service(spec.nameOrEmpty()).orElseThrow().spec(), to.get());
      }
      services.add(patched);
      if (!Specs.mounts(from.get()).equals(Specs.mounts(to.get()))
          || !from.get().taskNetworks().equals(to.get().taskNetworks())) {
        notes.add(
            Note.warning(
                    "service %s gets the mounts and networks of that revision, although a value has changed them since"
                        .formatted(spec.nameOrEmpty()))
                .asAdvice());
      }
    }
    // Tokens expire, so the newest registry credentials stay.
    List<PayloadSpec> payloads = new ArrayList<>(wanted.payloads());
    for (PayloadSpec spec :
        changed.stream().filter(one -> Labels.registry(one).isEmpty()).toList()) {
      payloads.removeIf(
          old -> old.getClass() == spec.getClass() && old.nameOrEmpty().equals(spec.nameOrEmpty()));
      payloads.add(spec);
    }
    // A profile that was turned on since stays on.
    List<String> spared =
        now.inactive().stream()
            .filter(name ->
                stack.service(name).isPresent()
                    && services.stream().noneMatch(spec -> spec.nameOrEmpty().equals(name)))
            .toList();
    KeptSource source = origin.source().orElseThrow();
    StackSource ran = now.kept().source();
    Map<String, Payload> files = new TreeMap<>(ran.files());
    files.putAll(source.composeTexts());
    return withNotes(wanted, notes)
        .withServices(services.stream().map(spec -> SpecPatch.following(spec, changed)).toList())
        .withPayloads(payloads)
        .withInactive(
            Stream.concat(wanted.inactive().stream(), spared.stream()).distinct().toList())
        .withSource(
            wanted
                .source()
                .map(kept ->
                    kept.withSource(
                        kept.source().withFiles(files).withVariables(ran.variables()))));
  }

  private static DesiredStack withNotes(DesiredStack wanted, List<Note> more) {
    return wanted.withNotes(Stream.concat(wanted.notes().stream(), more.stream()).toList());
  }
}
