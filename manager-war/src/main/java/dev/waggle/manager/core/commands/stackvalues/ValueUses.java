package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValueUse;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tells where a load has used each value. */
public record ValueUses(
    ValueSheet sheet, Map<Input, Set<ValueUse>> uses, List<PayloadOrigin> supplies) {
  public Set<ValueUse> of(ValueKey key) {
    Set<ValueUse> all = EnumSet.noneOf(ValueUse.class);
    inputs(key).forEach(input -> all.addAll(uses.getOrDefault(input, Set.of())));
    return all;
  }

  public List<String> secretsOf(ValueKey key) {
    List<Input> inputs = inputs(key);
    return supplies.stream()
        .filter(one -> one.secret() && inputs.contains(one.input()))
        .map(PayloadOrigin::name)
        .toList();
  }

  public boolean isSecretOnly(ValueKey key) {
    return EnumSet.of(ValueUse.SECRET, ValueUse.EXTENSION).containsAll(of(key));
  }

  /** The inputs through which the value reaches the Compose files; its own comes first. */
  public List<Input> inputs(ValueKey key) {
    Input variable = new Input(Input.Kind.VARIABLE, key.name());
    Input file = new Input(Input.Kind.FILE, key.file());
    if (key.isShell()) {
      return List.of(variable);
    }
    return sheet.hasVariables(key.file()) && sheet.get(ValueKey.shell(key.name())).isEmpty()
        ? List.of(variable, file)
        : List.of(file);
  }
}
