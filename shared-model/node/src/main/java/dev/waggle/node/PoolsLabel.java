package dev.waggle.node;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.OverlayPools;
import java.util.Optional;

/** The label on an engine network that lists the subnets of the overlay that it implements. */
public final class PoolsLabel {
  public static final String NAME = OverlayLabels.NETWORK + ".pools";

  private PoolsLabel() {}

  public static String text(OverlayPools pools) {
    return EngineJson.log().toJson(pools);
  }

  /** Parses the label's value. Returns empty if it is malformed: users can set labels, too. */
  public static Optional<OverlayPools> read(String text) {
    try {
      return Optional.of(text)
          .filter(json -> json.startsWith("{"))
          .map(json -> EngineJson.log().fromJson(json, OverlayPools.class));
    } catch (MalformedJsonException _) {
      return Optional.empty();
    }
  }
}
