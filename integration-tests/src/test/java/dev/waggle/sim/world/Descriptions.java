package dev.waggle.sim.world;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.Resources;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The node descriptions of simulated machines. */
public final class Descriptions {
  /** Eight processors. */
  public static final long NANO_CPUS = 8_000_000_000L;

  public static final long MEMORY = 16L << 30;

  private Descriptions() {}

  public static NodeDescription of(String hostname) {
    return new NodeDescription(
        Optional.of(hostname),
        new Platform(Optional.of("x86_64"), Optional.of("linux"), Extra.NONE),
        new Resources(Optional.of(NANO_CPUS), Optional.of(MEMORY), Optional.empty(), Extra.NONE),
        new EngineDescription(
            Optional.of("20.10.24"),
            Optional.of(Map.of()),
            Optional.of(List.of(new PluginDescription("Network", "host")))),
        TlsInfo.EMPTY,
        Optional.empty());
  }
}
