package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a revision keeps of its source, so that it can be edited and deployed again.
 *
 * @param source the files and variables that were used, without the bytes of secrets and configs
 * @param composeFiles the files that were read as YAML: the only ones that are ever returned
 * @param names the DNS names of the files' services, deployed or not, by the name of their network.
 *     Empty from older versions
 * @param setByKey the inputs whose values a stack's key has chosen. Present for each deploy of a
 *     key
 */
public record KeptSource(
    StackSource source,
    List<String> composeFiles,
    List<PayloadOrigin> supplies,
    Optional<Map<String, List<String>>> names,
    Optional<List<Input>> setByKey) {
  public static final KeptSource NONE =
      new KeptSource(
          new StackSource(List.of(), List.of(), List.of(), Optional.empty(), Map.of(), Map.of()),
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty());

  public KeptSource {
    composeFiles = List.copyOf(composeFiles);
    supplies = List.copyOf(supplies);
    names = names.map(Copies::ofLists);
    setByKey = setByKey.map(List::copyOf);
  }

  public KeptSource withNames(Optional<Map<String, List<String>>> others) {
    return new KeptSource(source, composeFiles, supplies, others, setByKey);
  }

  public KeptSource withSource(StackSource other) {
    return new KeptSource(other, composeFiles, supplies, names, setByKey);
  }

  public KeptSource withSetByKey(Optional<List<Input>> inputs) {
    return new KeptSource(source, composeFiles, supplies, names, inputs);
  }
}
