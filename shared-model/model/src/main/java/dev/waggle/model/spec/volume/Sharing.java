package dev.waggle.model.spec.volume;

import java.util.Locale;

/** Which tasks may use a cluster volume at the same time. */
public enum Sharing {
  NONE,
  READONLY,
  ONEWRITER,
  ALL;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether only one task at a time may mount the volume in this way. */
  public boolean isExclusive(Mount mount) {
    return this == NONE || this == ONEWRITER && !mount.readOnly().orElse(false);
  }
}
