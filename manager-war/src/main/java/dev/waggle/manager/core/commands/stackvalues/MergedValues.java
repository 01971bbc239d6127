package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.stack.Note;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The result of a {@link ValueMerge}.
 *
 * @param notes an error among them refuses the request
 * @param given the values that the request has sent as they are now
 * @param digests for the checkout's next record; empty if it keeps none
 */
public record MergedValues(
    ValueUpdate update,
    List<Note> notes,
    ValueUses uses,
    Set<ValueKey> given,
    Optional<Map<String, Map<String, String>>> digests) {
  /** Empty while the values are not stored. */
  public Optional<ValueRecord> record(ClusterState written) {
    return written
        .stackValues()
        .get(update.after().stack())
        .flatMap(values -> digests.map(all -> new ValueRecord(values.id(), values.serial(), all)));
  }
}
