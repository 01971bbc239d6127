package dev.waggle.model.api;

import dev.waggle.model.meta.Copies;
import java.util.List;

/**
 * The plan or the result of {@code waggle volume move}.
 *
 * @param fromAddr the source's IP address; empty if it is unknown
 * @param items the volumes and paths that move together; none if they are on the target already
 * @param missing the items that the source does not have yet; only their pins move
 * @param setAside in a plan, the items that the target has, too; in a result, their new names
 * @param services the services that stop, and start again
 */
public record VolumeMovePlan(
    String from,
    String fromAddr,
    String to,
    List<String> items,
    List<String> missing,
    long bytes,
    List<String> setAside,
    List<String> services,
    List<String> notes) {
  public VolumeMovePlan {
    items = Copies.of(items);
    missing = Copies.of(missing);
    setAside = Copies.of(setAside);
    services = Copies.of(services);
    notes = Copies.of(notes);
  }
}
