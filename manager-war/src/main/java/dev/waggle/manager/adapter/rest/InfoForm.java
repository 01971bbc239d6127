package dev.waggle.manager.adapter.rest;

import dev.waggle.model.api.ApiVersion;
import java.util.List;
import java.util.Map;

/** The fields of {@code /info} that newer versions have lost, whichever engine has answered. */
final class InfoForm {
  private InfoForm() {}

  /** Changes the engine's answer into that of the version. */
  static void fit(Map<String, Object> info, ApiVersion version) {
    for (String name : List.of("ContainerdCommit", "RuncCommit", "InitCommit")) {
      if (info.get(name) instanceof Map<?, ?> commit && commit.get("ID") instanceof String id) {
        String expected = commit.get("Expected") instanceof String told ? told : id;
        info.put(
            name,
            version.isBelow("1.49") ? Map.of("ID", id, "Expected", expected) : Map.of("ID", id));
      }
    }
    for (String name : List.of("BridgeNfIptables", "BridgeNfIp6tables")) {
      if (version.isBelow("1.50")) {
        info.putIfAbsent(name, true); // else old clients print a warning
      } else {
        info.remove(name);
      }
    }
    if (version.isBelow("1.25")) {
      info.put("ExecutionDriver", "<not supported>");
    }
    if (!version.isBelow("1.52")) {
      info.remove("KernelMemoryTCP");
    }
  }
}
