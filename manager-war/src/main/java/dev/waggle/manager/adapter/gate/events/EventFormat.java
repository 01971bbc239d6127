package dev.waggle.manager.adapter.gate.events;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.reading.dockerevents.SwarmEvent;
import dev.waggle.model.api.ApiVersion;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** How events are written for one client. */
record EventFormat(String contentType) {
  private static final String SEQUENCE = "application/json-seq";
  private static final String LINES = "application/jsonl";
  private static final Set<String> TYPES = Set.of(LINES, "application/x-ndjson", SEQUENCE);

  /** Picks the format. Without an API version it is plain JSON, which scripts rely on. */
  static EventFormat of(Optional<ApiVersion> version, String accept) {
    if (version.isEmpty() || version.get().isBelow("1.52")) {
      return new EventFormat("application/json");
    }
    return new EventFormat(
        Arrays.stream(accept.split("[,;]"))
            .map(String::strip)
            .filter(TYPES::contains)
            .findFirst()
            .orElse(LINES));
  }

  String ofSwarm(SwarmEvent event) {
    Map<String, Object> actor = new LinkedHashMap<>();
    actor.put("ID", event.id());
    actor.put("Attributes", new TreeMap<>(event.attributes()));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("Type", event.type());
    json.put("Action", event.action());
    json.put("Actor", actor);
    json.put("scope", "swarm");
    json.put("time", event.time().getEpochSecond());
    json.put("timeNano", event.time().getEpochSecond() * 1_000_000_000L + event.time().getNano());
    return framed(EngineJson.api().toJson(json));
  }

  /** Keeps all fields of the event: clients of the newest API still read deprecated ones. */
  String ofEngine(String line) {
    return framed(line);
  }

  private String framed(String json) {
    return contentType.equals(SEQUENCE) ? "\036" + json : json;
  }
}
