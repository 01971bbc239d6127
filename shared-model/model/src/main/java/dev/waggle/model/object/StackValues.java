package dev.waggle.model.object;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Version;
import dev.waggle.model.values.EnvLayout;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.RevisedValue;
import dev.waggle.model.values.StackValue;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A stack's values. They outlive its revisions and its services.
 *
 * @param id tells these values from those of another swarm, and from deleted ones; empty until they
 *     are stored
 * @param serial counts the writes
 * @param environment the name that {@code --env} gave; empty without one
 * @param pending what failed releases have brought
 * @param undo what the newest revisions have replaced, oldest first
 * @param replaced the digests of values that an old copy must not bring back, oldest first
 * @param committed for each file that git tracks, the digests of its lines when it was last
 *     deployed
 */
@RecordBuilder
public record StackValues(
    String stack,
    Version version,
    String id,
    long serial,
    String environment,
    List<StackValue> values,
    Map<String, EnvLayout> layouts,
    List<RevisedValue> pending,
    List<RevisedValue> undo,
    List<String> replaced,
    Map<String, Map<String, String>> committed)
    implements StoredObject, StackValuesBuilder.With {
  public StackValues {
    values = List.copyOf(values);
    layouts = Copies.of(layouts);
    pending = List.copyOf(pending);
    undo = List.copyOf(undo);
    replaced = List.copyOf(replaced);
    Map<String, Map<String, String>> copy = new TreeMap<>(committed);
    copy.replaceAll((_, digests) -> Copies.of(digests));
    committed = Copies.of(copy);
  }

  public static StackValues none(String stack) {
    return new StackValues(
        stack,
        Version.NONE,
        "",
        0,
        "",
        List.of(),
        Map.of(),
        List.of(),
        List.of(),
        List.of(),
        Map.of());
  }

  @Override
  public String key() {
    return stack;
  }

  /** The values without who has set them. */
  public List<List<Object>> contents() {
    return values.stream().map(value -> List.<Object>of(value.key(), value.content())).toList();
  }

  /** The option that names the stack in a command. */
  public String option() {
    return Environments.option(stack, environment);
  }

  @Override
  public String toString() {
    return "StackValues[" + stack + "]";
  }
}
