package dev.waggle.manager.adapter.rest;

import dev.waggle.model.api.ApiVersion;
import java.util.List;
import java.util.Map;

/** The fields of {@code /info} that old clients expect and new engines no longer send. */
final class InfoForm {
  private InfoForm() {}

  /** Adds the fields that this API version has and the engine's answer lacks. */
  static void addLegacyFields(Map<String, Object> info, ApiVersion version) {
    for (String name : List.of("ContainerdCommit", "RuncCommit", "InitCommit")) {
      if (version.isBelow("1.49")
          && info.get(name) instanceof Map<?, ?> commit
          && commit.get("ID") instanceof String id
          && !commit.containsKey("Expected")) {
        info.put(name, Map.of("ID", id, "Expected", id));
      }
    }
    if (version.isBelow("1.25")) {
      info.put("ExecutionDriver", "<not supported>");
    }
    if (version.isBelow("1.50")) {
      // Else old clients print a warning.
      info.putIfAbsent("BridgeNfIptables", true);
      info.putIfAbsent("BridgeNfIp6tables", true);
    }
  }
}
