package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.deciders.stack.RevisionValues;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The changes of a stack's values that come without a deploy. */
public final class ValueCommands {
  private ValueCommands() {}

  public static Command<String> delete(String name) {
    return Command.of(
        same -> same,
        (draft, _) -> {
          if (draft.state().hasStack(name)) {
            return Verdict.refused(
                Rejection.conflict(
                    "stack "
                        + name
                        + " still has services: remove them first, as waggle stack down -v does"));
          }
          draft.state().stackValues().get(name).ifPresent(draft::remove);
          return Verdict.accepted(name);
        });
  }

  /** A secret that is replaced by hand changes its value, or the next deploy would undo that. */
  public static void followSecret(Draft draft, DecisionContext context, SecretSpec secret) {
    Stack stack = new Stack(draft.state(), secret.labelsOrEmpty().getOrDefault(Labels.STACK, ""));
    Payload data = secret.data().orElse(null);
    if (data == null || !draft.state().stackValues().contains(stack.name())) {
      return;
    }
    ValueSheet sheet = new ValueSheet(stack.values());
    for (PayloadOrigin supply : new RevisionValues(stack).supplies()) {
      String name = supply.input().name();
      if (!supply.secret() || !supply.name().equals(secret.nameOrEmpty())) {
        continue;
      }
      if (supply.input().kind() == Input.Kind.VARIABLE) {
        sheet
            .variable(name)
            .ifPresent(old -> replace(sheet, old, ValueOrders.template(sheet, old.key(), data)));
      } else {
        Optional<FileRole> role = sheet.role(name);
        StackValue file =
            new StackValue(ValueKey.wholeFile(name), data, "", Instant.EPOCH, false, List.of());
        role.ifPresent(lines -> sheet.adopt(lines, file));
        sheet.get(file.key()).ifPresent(old -> replace(sheet, old, data));
      }
    }
    sheet.retireMissing(sheet.base().values());
    ValueUpdate.of(sheet, _ -> "", false).write(draft, context, 0);
  }

  private static void replace(ValueSheet sheet, StackValue old, Payload content) {

    sheet.put(
        old.key(), Optional.of(old.withContent(content).withAt(Instant.EPOCH).withByKey(false)));
  }
}
