package dev.waggle.model.stack;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a revision keeps of its source, so that it can be edited and deployed again.
 *
 * @param source the files and variables that were used, without the bytes of secrets and configs
 * @param composeFiles the files that were read as YAML: the only ones that are ever returned
 */
public record KeptSource(
    StackSource source, List<String> composeFiles, List<PayloadOrigin> supplies) {
  public static final KeptSource NONE =
      new KeptSource(
          new StackSource(List.of(), List.of(), List.of(), Optional.empty(), Map.of(), Map.of()),
          List.of(),
          List.of());

  public KeptSource {
    composeFiles = List.copyOf(composeFiles);
    supplies = List.copyOf(supplies);
  }
}
