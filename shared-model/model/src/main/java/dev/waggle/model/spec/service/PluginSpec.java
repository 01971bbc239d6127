package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import java.util.List;
import java.util.Optional;

/** The spec of a plugin task. It is parsed only so that it can be refused. */
public record PluginSpec(
    Optional<String> name,
    Optional<String> remote,
    Optional<List<PluginPrivilege>> privileges,
    Optional<Boolean> disabled,
    Optional<List<String>> env,
    Extra extra) {
  public PluginSpec {
    privileges = privileges.map(Copies::of);
    env = env.map(Copies::of);
  }
}
