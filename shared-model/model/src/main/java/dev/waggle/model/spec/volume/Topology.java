package dev.waggle.model.spec.volume;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import java.util.Map;
import java.util.Optional;

/** A CSI topology: a location such as a region, zone or rack. */
public record Topology(Optional<Map<String, String>> segments, Extra extra) {
  public Topology {
    segments = segments.map(Copies::of);
  }
}
