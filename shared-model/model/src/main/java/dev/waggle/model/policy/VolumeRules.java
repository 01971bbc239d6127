package dev.waggle.model.policy;

import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.Optional;

/**
 * The options for pinning a service's tasks to their data.
 *
 * @param overlap whether {@code start-first} may run two tasks of a slot on pinned data
 * @param perNode whether each node's copy is as good as any other
 * @param keepsAnonymous whether a slot's next task inherits its anonymous volumes; empty if unset
 * @param sharesAnonymous whether all nodes see those volumes, so that they need no pin
 * @param binds the targets of the binds that are pinned
 */
public record VolumeRules(
    boolean overlap,
    boolean perNode,
    Optional<Boolean> keepsAnonymous,
    boolean sharesAnonymous,
    List<String> binds) {
  public static final VolumeRules NONE =
      new VolumeRules(false, false, Optional.empty(), false, List.of());
  public static final String PINNED = "pinned";
  public static final String OVERLAP = "pinned-overlap";
  public static final String PER_NODE = "per-node";
  public static final String KEEP = "keep";
  public static final String SHARED = "shared";
  static final String RENEW = "renew";
  static final String ALL_BINDS = "all";

  public VolumeRules {
    binds = Copies.of(binds);
  }

  /** Whether the label {@code pinned} covers this data. */
  public boolean covers(LocalData data) {
    return !data.isBind() || binds.contains(data.target()) || binds.contains(ALL_BINDS);
  }

  /** Returns the label value for these bind targets, or "all" if a list cannot express them. */
  public static String listOf(List<String> targets) {
    String list = String.join(",", targets);
    boolean fits =
        list.length() <= LabelReader.MAX_LENGTH
            && targets.stream().allMatch(target -> target.matches("/[^,]*(?<!\\s)"));
    return fits ? list : ALL_BINDS;
  }
}
