package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.commands.stackvalues.MergedValues;
import dev.waggle.manager.core.commands.stackvalues.ValueUses;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Input;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.RevisedValue;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueUse;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Guards a stack's values against its key. A key could store {@code DATA=/} today, for an
 * administrator's deploy to mount tomorrow. Or it could put a kept login where it can read it.
 */
public record KeyValues(Stack stack, ValueUses uses) {
  /** Refuses a key's request before its files' errors are shown, which could tell of a secret. */
  public void checkRequest(MergedValues merged) {
    for (RevisedValue change : merged.update().changes()) {
      if (uses.of(change.key()).contains(ValueUse.CHOICE)
          || change
              .key()
              .name()
              .matches("COMPOSE_(FILE|ENV_FILES|PROFILES|PATH_SEPARATOR|DISABLE_ENV_FILE)")) {
        // Another file or profile of the project may reach more, and would be the next deploy's.
        throw forbidden(
            "a key cannot change the choice of Compose files, env files or profiles: deploy without -c, --env-file and --profile. To change it, an administrator must deploy once");
      }
    }
    for (StackValue value : uses.sheet().all()) {
      ValueKey key = value.key();
      boolean mayFill =
          value.secrets().stream().noneMatch(this::isShared)
              || value.secrets().containsAll(uses.secretsOf(key));
      if (!value.secrets().isEmpty()
          && !merged.given().contains(key)
          && !(uses.isSecretOnly(key) && mayFill)) {
        throw forbidden(
            "%s is kept for %s, and a key cannot use it elsewhere. An administrator must deploy it once"
                .formatted(key.shortName(), Words.names(value.secrets())));
      }
    }
  }

  /** Whether the secret is another stack's, or a login for all. */
  private boolean isShared(String secret) {
    return StackPayloads.current(stack.state(), true, secret)
        .filter(it -> !stack.owns(it.labelsOrEmpty()) || Labels.registry(it).isPresent())
        .isPresent();
  }

  /** The values of a key that the files use. */
  private List<StackValue> inherited() {
    return uses.sheet().all().stream()
        .filter(value ->
            value.byKey() && !EnumSet.of(ValueUse.EXTENSION).containsAll(uses.of(value.key())))
        .toList();
  }

  /** Returns the value of {@link KeptSource#setByKey}. */
  public Optional<List<Input>> marks() {
    List<Input> marks =
        uses.sheet().all().stream()
            .filter(StackValue::byKey)
            .map(value -> uses.inputs(value.key()).getFirst())
            .distinct()
            .toList();
    return marks.isEmpty() ? Optional.empty() : Optional.of(marks);
  }

  /**
   * An administrator may do anything while a key's values stay where that key could put them
   * itself. Otherwise she may do no more than the key.
   */
  public Guard guardOfAdministrator(DesiredStack wanted, Supplier<Evidence> lookUp) {
    List<StackValue> inherited = inherited();
    List<StackValue> reaching = inherited.stream().filter(value -> reaches(value, wanted)).toList();
    List<StackValue> inImages =
        inherited.stream().filter(value -> !newImages(value, wanted).isEmpty()).toList();
    Evidence evidence = reaching.isEmpty() && inImages.isEmpty() ? Evidence.NONE : lookUp.get();
    List<StackValue> wide =
        Stream.concat(
                reaching.stream(),
                inImages.stream()
                    .filter(value -> !evidence.pullable().containsAll(newImages(value, wanted))))
            .toList();
    return wide.isEmpty()
        ? new Guard(Optional.empty(), Evidence.NONE, names(inherited))
        : new Guard(Optional.of(new StackKey(stack.name(), "")), evidence, names(wide));
  }

  private boolean reaches(StackValue value, DesiredStack wanted) {
    List<String> secrets = uses.secretsOf(value.key());
    return !Collections.disjoint(uses.of(value.key()), EnumSet.of(ValueUse.OTHER, ValueUse.CHOICE))
        || secrets.stream().anyMatch(this::isShared)
        || wanted.payloads().stream()
            .anyMatch(
                spec -> secrets.contains(spec.nameOrEmpty()) && Labels.registry(spec).isPresent());
  }

  /** The services whose image the value may name, and that the stack has never had. */
  private List<String> newImages(StackValue value, DesiredStack wanted) {
    if (!uses.of(value.key()).contains(ValueUse.IMAGE)) {
      return List.of();
    }
    String text = EnvText.references(value.template()).isEmpty() ? value.literal() : "";
    return wanted.services().stream()
        .filter(spec ->
            spec.imageOrEmpty().contains(text)
                && !OwnImages.has(stack.state(), stack.name(), spec.imageOrEmpty()))
        .map(ServiceSpec::nameOrEmpty)
        .toList();
  }

  private static List<String> names(List<StackValue> values) {
    return values.stream().map(value -> value.key().shortName()).distinct().toList();
  }

  private static RejectedException forbidden(String why) {
    return new RejectedException(Rejection.forbidden(Printable.line(why)));
  }
}
