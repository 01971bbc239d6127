package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.Optional;

/**
 * The dialect and data settings of a removed stack, kept for its next deploy.
 *
 * @param directory the project's, on the client; empty from older versions
 * @param hadNoReservedNames whether it may have found another stack's services by its own names
 * @param written the data that it wrote without the label for sharing; empty from older versions
 */
public record RemovedStack(
    String name,
    Dialect dialect,
    StackMemory memory,
    Optional<String> directory,
    Optional<Boolean> hadNoReservedNames,
    Optional<List<String>> written) {
  public RemovedStack {
    written = written.map(Copies::of);
  }
}
