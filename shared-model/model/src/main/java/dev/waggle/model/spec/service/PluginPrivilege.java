package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import java.util.List;
import java.util.Optional;

/** A privilege that a plugin requests. */
public record PluginPrivilege(
    Optional<String> name,
    Optional<String> description,
    Optional<List<String>> value,
    Extra extra) {
  public PluginPrivilege {
    value = value.map(Copies::of);
  }
}
