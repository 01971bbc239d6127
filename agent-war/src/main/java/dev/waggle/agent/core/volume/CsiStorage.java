package dev.waggle.agent.core.volume;

import dev.waggle.model.object.node.CsiInfo;
import java.util.List;
import java.util.Optional;

/** The host's CSI plugins. Each call blocks, and has a deadline. */
public interface CsiStorage {
  /**
   * An enabled plugin.
   *
   * @param capabilities such as {@link VolumeOrder#NODE}
   */
  record Plugin(String id, String name, List<String> capabilities) {}

  /** Returns the enabled CSI plugins; empty if the engine does not answer. */
  Optional<List<Plugin>> plugins();

  /** Returns the plugin's node info; empty if the plugin fails. */
  Optional<CsiInfo> describe(Plugin plugin);

  /** Runs the call. Never throws: a failure is part of the result. */
  VolumeCall.Result execute(VolumeCall call);
}
