package dev.waggle.model.stack;

import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.site.Site;
import java.util.List;

/** Waggle's own keys of a Compose file. */
public final class OwnKeys {

  public static final List<String> ALL = List.of(Site.KEY, BackupJob.KEY);

  private OwnKeys() {}

  public static boolean isUnknown(String key) {
    return key.startsWith("x-waggle-") && !ALL.contains(key);
  }
}
