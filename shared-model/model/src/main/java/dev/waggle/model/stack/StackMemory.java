package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records where a stack's data is, for the next deploy. It outlasts the stack, as volumes do.
 *
 * @param rules {@link #DATA_STAYS} once a deploy has protected all services. Leaders of 0.6 read it
 * @param directories for the source of each relative bind, the project's directory that it is in
 * @param volumes the anonymous volumes that were taken over from Compose, by {@code SERVICE:TARGET}
 * @param replaced the relative binds that became something else, by their sources
 * @param dataHistory as it was before the revision or the removal; empty from older versions
 * @param dropped the services that still run, but have left the file; empty in one of 0.5 or older
 *     that no leader has upgraded yet
 * @param toRemove the services that have left the files, if any. A later deploy removes those that
 *     this one has spared
 */
@RecordBuilder
public record StackMemory(
    int rules,
    Map<String, String> directories,
    Map<String, String> volumes,
    Map<String, Replacement> replaced,
    Optional<DataHistory> dataHistory,
    Optional<List<String>> dropped,
    Optional<List<String>> toRemove)
    implements StackMemoryBuilder.With {
  /** Docker or an older version has deployed the services as written, without pins. */
  public static final int AS_WRITTEN = 1;

  public static final int DATA_STAYS = 2;

  public static final StackMemory NONE =
      new StackMemory(
          AS_WRITTEN,
          Map.of(),
          Map.of(),
          Map.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  /** Where tasks get a directory's files from, instead of a bind. */
  public enum Replacement {
    CONFIG,
    IMAGE
  }

  public StackMemory {
    directories = Copies.of(directories);
    volumes = Copies.of(volumes);
    replaced = Copies.of(replaced);
    dropped = dropped.map(Copies::of);
    toRemove = toRemove.map(Copies::of);
  }

  public boolean isProtected() {
    return rules >= DATA_STAYS;
  }
}
