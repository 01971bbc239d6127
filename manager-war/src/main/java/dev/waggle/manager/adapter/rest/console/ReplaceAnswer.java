package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.core.commands.payload.Replaced;
import dev.waggle.model.object.Service;
import java.util.List;

/**
 * The response to replacing a secret or config.
 *
 * @param id the id of the secret or config that now has the name
 * @param services the names of the services that use it; empty if nothing changed
 */
public record ReplaceAnswer(String id, List<String> services) {
  static ReplaceAnswer of(Replaced replaced, List<Service> users) {
    return new ReplaceAnswer(
        replaced.id(),
        replaced.changed() ? users.stream().map(Service::name).sorted().toList() : List.of());
  }
}
