package dev.waggle.model.object.node;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import java.time.Instant;
import java.util.Map;

/**
 * The data of a removed node, kept in case its machine joins again.
 *
 * @param certificatePem the node's last certificates, by which that machine is recognized
 * @param ranUntil nodes that joined before this time are other machines
 * @param notes by the key of each pin and old copy. A pin stays until its loss is accepted
 */
public record LeftData(
    NodeId node, String name, String certificatePem, Instant ranUntil, Map<String, PinNote> notes) {
  public LeftData {
    notes = Copies.of(notes);
  }

  public LeftData withNotes(Map<String, PinNote> changed) {
    return new LeftData(node, name, certificatePem, ranUntil, changed);
  }
}
