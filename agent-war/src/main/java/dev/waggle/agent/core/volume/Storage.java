package dev.waggle.agent.core.volume;

import dev.waggle.model.object.node.CsiInfo;
import java.util.List;
import java.util.Optional;

/** Port to the host's CSI plugins. Each call blocks, and has a deadline. */
public interface Storage {
  /**
   * An enabled plugin.
   *
   * @param capabilities such as {@link VolumeOrder#NODE}
   */
  record Plugin(String id, String name, List<String> capabilities) {}

  /** Empty if the engine does not tell. */
  Optional<List<Plugin>> plugins();

  /** Empty if the plugin does not tell. */
  Optional<CsiInfo> describe(Plugin plugin);

  /** Never throws. */
  VolumeCall.Result carryOut(VolumeCall call);
}
