package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stackvalues.MergedValues;
import dev.waggle.manager.core.commands.stackvalues.ValueUses;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValueUse;
import java.util.List;
import java.util.Optional;

/** Keeps the values of a project's stacks apart. */
public final class SecondStack {
  private SecondStack() {}

  /** Returns the stack's environment after the request, or refuses the files of another. */
  public static String environment(Stack stack, DeployRequest request, boolean isKey) {
    StackValues values = stack.values();
    String given = request.checkout().map(Checkout::environment).orElse(values.environment());
    if (given.equals(values.environment())) {
      return given;
    }
    if (!given.isEmpty() && !given.matches(Environments.NAME)) {
      throw RejectedException.badParameter("Environment must be " + Environments.EXPECTED);
    }
    Optional<String> mismatch =
        Environments.mismatch(
            stack.name(),
            stack.state().hasStack(stack.name()) || !values.id().isEmpty(),
            values.environment(),
            new ValueSheet(values).choice(ValueKey.ENV_FILES),
            given);
    if (mismatch.isPresent()) {
      throw RejectedException.badParameter(mismatch.get());
    }
    if (isKey) {
      throw new RejectedException(
          Rejection.forbidden(
              "a key cannot give a stack an environment. An administrator must deploy it once with --env"));
    }
    return given;
  }

  /**
   * Refuses the first deploy of a stack that gets the secrets of another from the same files. Not
   * for a key, which could test guesses with it. Pasted files come from no checkout.
   */
  public static Optional<Note> refusal(
      Stack stack, DeployRequest request, KeptSource source, MergedValues merged) {
    Checkout checkout = request.checkout().orElse(null);
    if (checkout == null
        || !checkout.environment().isEmpty()
        || request.shareSecrets().orElse(false)
        || stack.state().hasStack(stack.name())) {
      return Optional.empty();
    }
    ValueUses uses = merged.uses();
    List<StackValue> secrets =
        merged.update().changes().stream()
            .flatMap(change -> uses.sheet().get(change.key()).stream())
            .filter(one -> !one.key().isShell() && !checkout.committed().contains(one.key().file()))
            .filter(one -> uses.of(one.key()).contains(ValueUse.SECRET) || one.looksSecret())
            .toList();
    for (Stack other : secrets.isEmpty() ? List.<Stack>of() : ofProject(stack, source)) {
      ValueSheet theirs = new ValueSheet(other.values());
      List<String> shared =
          secrets.stream()
              .filter(one ->
                  theirs.get(one.key()).map(StackValue::content).equals(Optional.of(one.content())))
              .map(one -> one.key().shortName())
              .toList();
      if (!shared.isEmpty()) {
        String text =
            "the new stack %s would get the secrets of %s: %s. To give it files of its own, such as .env.staging, deploy with --env staging. To share them, add --share-secrets"
                .formatted(stack.name(), other.name(), Words.names(shared));
        return Optional.of(Note.info("").withMessage(Note.Level.ERROR, Printable.line(text)));
      }
    }
    return Optional.empty();
  }

  /** The stacks from the same directory, or with the same main file. */
  private static List<Stack> ofProject(Stack stack, KeptSource source) {
    Optional<Payload> main = mainFile(source);
    Optional<String> directory = source.source().directory();
    return stack.state().services().stream()
        .flatMap(service -> service.stack().stream())
        .distinct()
        .sorted()
        .map(name -> new Stack(stack.state(), name))
        .filter(other ->
            (directory.isPresent() && directory.equals(other.directory()))
                || other.revisions().stream()
                    .flatMap(revision -> revision.source().flatMap(SecondStack::mainFile).stream())
                    .anyMatch(file -> main.equals(Optional.of(file))))
        .toList();
  }

  private static Optional<Payload> mainFile(KeptSource source) {
    return source.chosenFiles().stream().findFirst().map(source.source().files()::get);
  }
}
