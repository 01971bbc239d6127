package dev.waggle.model.values;

import java.time.Instant;
import java.util.List;

/**
 * The commit of a checkout. A shallow clone knows no other, so then the times decide.
 *
 * @param ancestors the ids of the nearest commits before it
 * @param descendants the ids of some commits after it
 * @param allowOlder the consent to replace a newer commit
 */
public record GitHead(
    Commit commit, List<String> ancestors, List<String> descendants, boolean allowOlder) {
  /**
   * @param time the committer's
   */
  public record Commit(String id, Instant time) {
    public String shortId() {
      return id.substring(0, Math.min(7, id.length()));
    }
  }

  public boolean isOlderThan(Commit other) {
    return descendants.contains(other.id())
        || (!ancestors.contains(other.id()) && commit.time().isBefore(other.time()));
  }
}
