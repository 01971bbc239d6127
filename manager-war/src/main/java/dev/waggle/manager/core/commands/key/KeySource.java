package dev.waggle.manager.core.commands.key;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.commands.stack.KeptInputs;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.PayloadOrigin;
import java.util.List;
import java.util.Optional;

/**
 * Guards what later deploys keep. A key could store {@code DATA=/} today, for an administrator's
 * {@code --keep} to mount tomorrow.
 *
 * @param next what this deploy would store
 */
public record KeySource(
    Stack stack, DeployRequest request, KeptSource next, KeptInputs.EnvFiles envFiles) {

  /** Returns the inputs of this deploy that are kept from a key's. */
  public List<Input> inherited() {
    List<Input> marked = KeptInputs.kept(stack, envFiles).setByKey().orElse(List.of());
    return marked.isEmpty()
        ? List.of()
        : inputs().stream().filter(input -> marked.contains(input) && isKept(input)).toList();
  }

  /** Returns the value of {@link KeptSource#setByKey}. */
  public Optional<List<Input>> marks(boolean isKey) {
    List<Input> inherited = inherited();
    return isKey
        ? Optional.of(
            inputs().stream().filter(input -> inherited.contains(input) || !isKept(input)).toList())
        : Optional.of(inherited).filter(some -> !some.isEmpty());
  }

  private boolean isKept(Input input) {
    boolean isFile = input.kind() == Input.Kind.FILE;
    // A variable that is listed as kept may still come from an env file that was sent.
    return request.keep().contains(input)
        && !(isFile ? request.files() : request.variables()).containsKey(input.name())
        && (isFile || !envFiles.apply(stack.dialect(), request.source()).containsKey(input.name()));
  }

  /** What is stored only as a secret's content cannot get into a spec. */
  private List<Input> inputs() {
    return KeptInputs.inputs(KeptInputs.evaluated(stack.dialect(), next, envFiles), false);
  }

  /** Another file or profile of the project may reach more, and would be the next deploy's. */
  public void requireSameChoice() {
    KeptSource kept = KeptInputs.kept(stack, envFiles);
    KeptNames before = KeptInputs.names(0, kept);
    KeptNames after = KeptInputs.names(0, KeptInputs.evaluated(stack.dialect(), next, envFiles));
    if (!before.compose().isEmpty() && !choice(before).equals(choice(after))) {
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
    for (PayloadOrigin old : KeptInputs.kept(stack, envFiles).supplies()) {
      boolean isShared =
          StackPayloads.current(stack.state(), old.secret(), old.name())
              .filter(it -> !stack.owns(it.labelsOrEmpty()) || Labels.registry(it).isPresent())
              .isPresent();
      if (isShared
          && request.keep().contains(old.input())
          && next.supplies().stream()
              .anyMatch(now -> now.input().equals(old.input()) && !now.equals(old))) {
        throw new RejectedException(
            Rejection.forbidden(
                "%s is kept for %s, which other stacks use, too. An administrator must deploy it once"
                    .formatted(old.input().name(), old.name())));
      }
    }
  }
}
