package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.StackSpecs;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The values that a later deploy could keep from a source. An input may have several: an env file's
 * used lines, and all of it in a secret.
 */
final class InputValues {
  private final Map<Input, List<Payload>> values = new LinkedHashMap<>();

  private InputValues(KeptSource kept, Function<PayloadOrigin, Optional<PayloadSpec>> objects) {
    kept.source().files().forEach((path, data) -> add(new Input(Input.Kind.FILE, path), data));
    kept.source()
        .variables()
        .forEach((name, text) ->
            add(
                new Input(Input.Kind.VARIABLE, name),
                Payload.owning(text.getBytes(StandardCharsets.UTF_8))));
    for (PayloadOrigin supply : kept.supplies()) {
      objects.apply(supply).flatMap(PayloadSpec::data).ifPresent(data -> add(supply.input(), data));
    }
  }

  /** For a stored source. */
  static InputValues of(KeptSource kept, ClusterState state) {
    return new InputValues(
        kept, supply -> StackPayloads.current(state, supply.secret(), supply.name()));
  }

  /** For a source whose secrets and configs are not deployed yet. */
  static InputValues of(KeptSource next, StackSpecs specs) {
    return new InputValues(
        next, supply -> named(supply.secret() ? specs.secrets() : specs.configs(), supply.name()));
  }

  private static Optional<PayloadSpec> named(List<? extends PayloadSpec> specs, String name) {
    return specs.stream()
        .filter(spec -> spec.nameOrEmpty().equals(name))
        .map(PayloadSpec.class::cast)
        .findFirst();
  }

  private void add(Input input, Payload value) {
    values.computeIfAbsent(input, _ -> new ArrayList<>()).add(value);
  }

  Set<Input> inputs() {
    return values.keySet();
  }

  boolean has(Input input) {
    return values.containsKey(input);
  }

  /** Whether the input is here, and only with values that it has in the other, too. */
  boolean agrees(Input input, InputValues other) {
    List<Payload> here = values.get(input);
    return here != null && other.values.getOrDefault(input, List.of()).containsAll(here);
  }
}
