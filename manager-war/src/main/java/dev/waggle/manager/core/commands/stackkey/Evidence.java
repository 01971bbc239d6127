package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.model.stack.Note;
import java.util.Map;
import java.util.Set;

/**
 * What the state does not tell about a key's write.
 *
 * @param pullable the services whose images a registry gives to the key's own login, or to anybody
 * @param places the lines of the Compose files
 */
public record Evidence(DataScan scan, Set<String> pullable, Map<String, Note> places) {
  public static final Evidence NONE = new Evidence(DataScan.NONE, Set.of(), Map.of());
}
