package dev.waggle.node;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.OverlayPools;
import java.util.Optional;

/**
 * The label by which a network of an engine tells the subnets of the overlay that it stands for.
 */
public final class PoolsLabel {
  public static final String NAME = OverlayLabels.NETWORK + ".pools";

  private PoolsLabel() {}

  public static String text(OverlayPools pools) {
    return EngineJson.log().toJson(pools);
  }

  /** Empty for any other text: users can set labels, too. */
  public static Optional<OverlayPools> read(String text) {
    try {
      return Optional.of(text)
          .filter(json -> json.startsWith("{"))
          .map(json -> EngineJson.log().fromJson(json, OverlayPools.class));
    } catch (MalformedJsonException e) {
      return Optional.empty();
    }
  }
}
