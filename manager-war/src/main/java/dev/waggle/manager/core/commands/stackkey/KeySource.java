package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.commands.stack.KeptInputs;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.StackSpecs;
import java.util.List;
import java.util.Optional;

/**
 * Guards what later deploys keep. A key could store {@code DATA=/} today, for an administrator's
 * {@code --keep} to mount tomorrow. So a value is marked as the key's unless it was an
 * administrator's already, whatever the request says that it keeps.
 */
public final class KeySource {
  /**
   * What the files of a deploy gave.
   *
   * @param next what the deploy would store
   * @param found all inputs that it has read
   * @param supplies all of them, also those that it would not store
   */
  public record Load(
      KeptSource next, StackSpecs specs, List<Input> found, List<PayloadOrigin> supplies) {}

  private final Stack stack;
  private final DeployRequest request;
  private final Load load;
  private final KeptSource kept;
  private final KeptSource next;
  private final List<Input> marked;
  private final InputValues before;
  private final InputValues after;

  /** The request's own values, with the variables of its env files. */
  private final InputValues given;

  public KeySource(Stack stack, DeployRequest request, Load load, KeptInputs.EnvFiles envFiles) {
    this.stack = stack;
    this.request = request;
    this.load = load;
    kept = KeptInputs.kept(stack, envFiles);
    Dialect dialect = request.dialect().orElseGet(stack::dialect);
    next = KeptInputs.evaluated(dialect, load.next(), envFiles);
    marked = kept.setByKey().orElse(List.of());
    before = InputValues.of(kept, stack.state());
    after = InputValues.of(next, load.specs());
    KeptSource sent = KeptSource.NONE.withSource(request.source());
    given = InputValues.of(KeptInputs.evaluated(dialect, sent, envFiles), load.specs());
  }

  /** Returns the inputs of this deploy that are kept from a key's. */
  public List<Input> inherited() {
    return marked.stream()
        .distinct()
        .filter(input ->
            load.found().contains(input)
                ? !isSent(input)
                // A line of a kept env file.
                : !given.has(input) && after.agrees(input, before))
        .toList();
  }

  /** Returns the value of {@link KeptSource#setByKey}. */
  public Optional<List<Input>> marks(boolean isKey) {
    if (!isKey && inherited().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        after.inputs().stream()
            .filter(input -> marked.contains(input) || !isUnchanged(input))
            .filter(input -> isKey || !(isSent(input) || after.agrees(input, given)))
            .toList());
  }

  /** A kept env file loses the lines that are no longer used. */
  private boolean isUnchanged(Input input) {
    return after.agrees(input, before)
        || (input.kind() == Input.Kind.FILE && before.has(input) && !isSent(input));
  }

  private boolean isSent(Input input) {
    return (input.kind() == Input.Kind.FILE ? request.files() : request.variables())
        .containsKey(input.name());
  }

  /** Another file or profile of the project may reach more, and would be the next deploy's. */
  public void requireSameChoice() {
    KeptNames chosen = KeptInputs.names(0, kept);
    if (!chosen.compose().isEmpty() && !choice(chosen).equals(choice(KeptInputs.names(0, next)))) {
      throw new RejectedException(
          Rejection.forbidden(
              "a key cannot change the choice of Compose files, env files or profiles: deploy with --keep, and without -c, --env-file and --profile. To change it, an administrator must deploy once"));
    }
  }

  private static List<?> choice(KeptNames names) {
    return List.of(
        names.compose(), names.envFiles(), names.profiles().stream().sorted().distinct().toList());
  }

  /** A kept input that is another stack's secret, or a login for all, fills no other secret. */
  public void requireOwnInputs() {
    for (PayloadOrigin old : kept.supplies()) {
      boolean isShared =
          StackPayloads.current(stack.state(), old.secret(), old.name())
              .filter(it -> !stack.owns(it.labelsOrEmpty()) || Labels.registry(it).isPresent())
              .isPresent();
      if (isShared
          && request.keep().contains(old.input())
          && load.supplies().stream()
              .anyMatch(now -> now.input().equals(old.input()) && !now.equals(old))) {
        throw new RejectedException(
            Rejection.forbidden(
                "%s is kept for %s, which other stacks use, too. An administrator must deploy it once"
                    .formatted(old.input().name(), old.name())));
      }
    }
  }
}
