package dev.waggle.model.stack;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What a deploy or rollback changes. It holds no value that could be a secret.
 *
 * @param revision the newest one afterwards
 * @param target the revision that a rollback returns to
 * @param check a request with it is refused if it would do something else
 * @param unchanged how many services stay as they are
 */
@RecordBuilder
public record StackPlan(
    String stack,
    long revision,
    Optional<Long> target,
    Dialect dialect,
    String check,
    List<Change> changes,
    int unchanged,
    List<Note> notes,
    List<DataLine> data)
    implements StackPlanBuilder.With {
  /** What happens to an object or a field. */
  public enum Action {
    CREATE,
    UPDATE,
    REMOVE,
    /** A job runs with the spec that it has. */
    RUN,
    /** A rollout that has failed is tried again. */
    RETRY;

    public String apiName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param type {@code network}, {@code secret}, {@code config} or {@code service}
   */
  public record Change(String type, String name, Action action, List<Field> fields) {}

  /**
   * What becomes of a volume or a bound path.
   *
   * @param node the name of the one to which it is pinned
   * @param services those of the stack that mount it
   */
  public record DataLine(String name, Optional<String> node, List<String> services, String text) {}

  /** Such as {@code Image} or {@code Env.DB_HOST}. It has neither value if they are hidden. */
  public record Field(String name, Action action, Optional<String> from, Optional<String> to) {}
}
