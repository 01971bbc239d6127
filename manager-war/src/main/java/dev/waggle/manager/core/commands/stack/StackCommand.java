package dev.waggle.manager.core.commands.stack;

import static dev.waggle.manager.core.state.decision.RejectedException.badParameter;
import static dev.waggle.manager.core.state.decision.RejectedException.conflict;

import dev.waggle.manager.core.commands.data.deploy.DataConsent;
import dev.waggle.manager.core.commands.data.deploy.FirstProtection;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.commands.stackvalues.ValueUpdate;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.UpgradeRule;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Release;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.StackDeployed;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.values.GitHead;
import dev.waggle.model.values.ValueRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A deploy or a rollback: all objects and the revision in one transaction, or nothing. */
public final class StackCommand implements Command<StackCommand.Done> {
  /** A log entry holds 2 MB. The remainder is reserved for the deciders' changes. */
  private static final long MAX_BYTES = 1_900_000;

  /** These actions depend on rollout progress, so the plan's check hash leaves them out. */
  private static final Set<StackPlan.Action> UNHASHED_ACTIONS =
      Set.of(StackPlan.Action.RUN, StackPlan.Action.RETRY);

  private static final int MAX_MESSAGE_LENGTH = 500;

  /**
   * The result. Its string form is stored to answer retries.
   *
   * @param plan absent if the request was carried out before
   */
  public record Done(long revision, boolean changed, Optional<StackPlan> plan) {
    public StackDeployed answer(Optional<ValueRecord> record) {
      return new StackDeployed(
          revision, changed, plan.map(StackPlan::notes).orElse(List.of()), record);
    }

    @Override
    public String toString() {
      return revision + "," + changed;
    }
  }

  /**
   * @param check the hash of the plan that the caller reviewed; a different plan is refused
   * @param useData the old or empty data that the caller consents to
   * @param failed the revision that an automatic rollback undoes
   */
  public record Options(
      Optional<String> check,
      String message,
      boolean strict,
      List<String> useData,
      Optional<Long> failed,
      Optional<GitHead> head,
      boolean startsStopped) {}

  private final String name;
  private final Function<ClusterState, DesiredStack> wanted;
  private final String requestHash;
  private final Options options;
  private final StackCodec codec;

  private StackCommand(
      String name,
      Function<ClusterState, DesiredStack> wanted,
      List<?> request,
      Options options,
      StackCodec codec) {
    this.name = name;
    this.wanted = wanted;
    this.requestHash = codec.hash(request);
    this.options = options;
    this.codec = codec;
  }

  public static StackCommand deploy(
      String name, DesiredStack wanted, Options options, StackCodec codec) {
    return new StackCommand(
        name,
        _ -> wanted,
        List.of(
            wanted.services(),
            wanted.networks(),
            wanted.payloads(),
            wanted.prune(),
            wanted.dialect()),
        options,
        codec);
  }

  /**
   * @param withValues gives the target the values that it is to run with; it may refuse
   */
  public static StackCommand rollback(
      String name,
      RollbackRequest request,
      BiFunction<Stack, DesiredStack, DesiredStack> withValues,
      StackCodec codec) {
    return new StackCommand(
        name,
        state -> {
          Stack stack = Stack.existing(state, name).orThrow();
          return withValues.apply(stack, RollbackTarget.of(stack, request));
        },
        List.of("rollback"),
        new Options(
            request.check(),
            request.message(),
            false,
            request.useData().orElse(List.of()),
            request.revision().isEmpty() ? request.from() : Optional.empty(),
            Optional.empty(),
            request.startStopped().orElse(false)),
        codec);
  }

  @Override
  public Optional<Done> replayResult(String result) {
    return Optional.of(
        new Done(
            Long.parseLong(result.substring(0, result.indexOf(','))),
            result.endsWith("true"),
            Optional.empty()));
  }

  @Override
  public Verdict<Done> decide(Draft draft, DecisionContext context) {
    return Verdict.accepted(execute(draft, context, false));
  }

  /** For a draft that is dropped. It needs no consent, because the plan says which one to give. */
  public StackPlan plan(Draft draft, DecisionContext context) {
    return execute(draft, context, true).plan().orElseThrow();
  }

  private Done execute(Draft draft, DecisionContext context, boolean isPlan) {
    if (!draft.state().hasStack(name)) {
      draft.state().revisionsOf(name).forEach(draft::remove); // stack removed in this round
    }
    Stack stored = Stack.named(draft.state(), name).orThrow();
    // Hash with a secret key: plan hashes appear in CI logs, where anyone could otherwise test
    // guesses of the stack's passwords against them.
    String key = draft.state().cluster().orElseThrow().bookkeeping().managerToken();
    String checkPrefix = codec.hash(List.of(key, requestHash));
    if (stored
        .newest()
        .map(StackRevision::check)
        .filter(
            check -> check.startsWith(checkPrefix) && options.check().equals(Optional.of(check)))
        .isPresent()) {
      return new Done(stored.newestNumber(), true, Optional.empty());
    }
    for (Service service : stored.services()) {
      if (draft.hasChanged(service)) {
        throw conflict("service " + service.name() + " has just been changed: try again");
      }
    }

    DesiredStack next = wanted.apply(draft.state());
    if (next.services().isEmpty()) {
      throw badParameter(
          "the stack would have no service: give --profile, or remove it with \"docker stack rm\"");
    }
    next.values().ifPresent(values -> values.requireCurrent(draft.state()));
    next.source()
        .flatMap(KeptSource::recipes)
        .flatMap(_ ->
            UpgradeRule.require(
                draft, context, "a recipe that comes with Waggle", new Release(0, 7)))
        .ifPresent(tooEarly -> {
          throw new RejectedException(tooEarly);
        });
    Stack stopped = new ScaledToZero(draft, context, stored).stopFor(next, options);
    Stack before = new FirstProtection(stopped, next).apply(draft, context);
    StackWriter.Written written =
        StackWriter.write(draft, context, before, next, options.startsStopped());
    OlderCommit commits = new OlderCommit(before, options.head());
    commits.check(next, written.changes());
    Optional<Long> target = next.target().map(StackRevision::number);
    String check =
        checkPrefix
            + codec.hash(
                List.of(
                    key,
                    before.newestNumber(),
                    before.content(),
                    target,
                    next.values().map(values -> values.after().contents()),
                    written.changes().stream()
                        .filter(change -> !UNHASHED_ACTIONS.contains(change.action()))
                        .toList()));
    String sentCheck = options.check().orElse(check);
    if (!sentCheck.equals(check)) {
      throw conflict(
          (sentCheck.startsWith(checkPrefix)
                  ? "stack " + name + " has changed since the plan"
                  : "the files or the images are not those of the plan, or a registry did not answer")
              + ": nothing was done. Plan again");
    }
    DataConsent consent =
        new DataConsent(
            before, new Stack(draft.state(), name), next, written.changes(), options.failed());
    Optional<String> withoutConsent = consent.refusal(options.useData());
    if (!isPlan && withoutConsent.isPresent()) {
      throw badParameter(withoutConsent.get());
    }
    for (Note note : written.notes()) {
      if (options.strict() && note.strict().isError()) {
        throw badParameter(note.format() + " (refused by --strict)");
      }
    }

    long revision =
        new Revisions(draft, context, codec, before)
            .store(
                next.withMemory(consent.memory())
                    .withSource(commits.toStore(next, context.wallClock())),
                written,
                check,
                Printable.cut(Printable.line(options.message()), MAX_MESSAGE_LENGTH));
    next.values()
        .ifPresent(values ->
            values.write(draft, context, revision == before.newestNumber() ? 0 : revision));
    requireFits(before.state(), draft);
    return new Done(
        revision,
        !written.changes().isEmpty(),
        Optional.of(
            new StackPlan(
                name,
                revision,
                target,
                next.dialect(),
                check,
                written.changes(),
                written.unchanged(),
                Stream.concat(written.notes().stream(), consent.warnings().stream()).toList(),
                written.data(),
                StackSpecs.registriesOf(next.services()),
                consent.names(),
                next.values().map(ValueUpdate::plan),
                Optional.of(written.stopped()).filter(names -> !names.isEmpty()))));
  }

  private void requireFits(ClusterState before, Draft draft) {
    Map<String, Long> parts = new TreeMap<>();
    for (Change change : draft.toTransaction(0, 0).changes()) {
      if (change instanceof Change.Put put
          && !before.find(put.ref()).equals(Optional.of(put.object()))) {
        String part =
            switch (put.object()) {
              case PayloadObject<?> payload -> payload.name();
              case Service service -> service.name();
              case StackValues _ -> "values";
              default -> "revisions";
            };
        parts.merge(part, codec.bytes(put.object()), Long::sum);
      }
    }
    long bytes = parts.values().stream().mapToLong(Long::longValue).sum();
    if (bytes > MAX_BYTES) {
      throw badParameter(
          "the change takes %s, and a transaction holds %s. The largest parts, with what they replace: %s. Make large secrets and configs external, or split the stack"
              .formatted(
                  Words.bytes(bytes),
                  Words.bytes(MAX_BYTES),
                  parts.entrySet().stream()
                      .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                      .limit(3)
                      .map(part -> part.getKey() + " " + Words.bytes(part.getValue()))
                      .collect(Collectors.joining(", "))));
    }
  }
}
