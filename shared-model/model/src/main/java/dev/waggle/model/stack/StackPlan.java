package dev.waggle.model.stack;

import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.values.ValuePlan;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * What a deploy or rollback changes. It holds no value that could be a secret.
 *
 * @param revision the stack's newest revision after the change
 * @param target the revision that a rollback returns to
 * @param check the plan's checksum; a request that carries it is refused if its plan differs
 * @param unchanged how many services stay as they are
 * @param registries the hosts of all images, so that a client knows which logins a rollback needs
 * @param useData the old or empty data that the request must name, as a person's consent
 * @param stopped the services and jobs that stay stopped, if there are any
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
    List<DataLine> data,
    List<String> registries,
    List<String> useData,
    Optional<ValuePlan> values,
    Optional<List<String>> stopped)
    implements StackPlanBuilder.With {
  /** What happens to an object or a field. */
  public enum Action implements ApiNamed {
    CREATE,
    UPDATE,
    REMOVE,
    /** A job runs again with its unchanged spec. */
    RUN,
    /** A rollout that has failed is tried again. */
    RETRY
  }

  /** What had stopped a service that the plan starts. */
  public enum Stop implements ApiNamed {
    BY_HAND,
    /** The service may meet empty data: nothing tells whether that was restored. */
    BY_RESET
  }

  /**
   * @param type {@code network}, {@code secret}, {@code config} or {@code service}
   * @param stopped empty unless the change starts a stopped service
   */
  public record Change(
      String type, String name, Action action, List<Field> fields, Optional<Stop> stopped) {
    public Change(String type, String name, Action action, List<Field> fields) {
      this(type, name, action, fields, Optional.empty());
    }

    public boolean startsService() {
      return stopped.isPresent();
    }

    public boolean startsAfterReset() {
      return stopped.equals(Optional.of(Stop.BY_RESET));
    }
  }

  /**
   * The plan for one volume or bind-mounted path.
   *
   * @param node the name of the node that it is pinned to
   * @param services the stack's services that mount it
   * @param backup the jobs that save it, or that none does; empty for scratch space
   */
  public record DataLine(
      String name,
      Optional<String> node,
      List<String> services,
      String text,
      Optional<String> backup) {}

  /** A changed field, such as {@code Image} or {@code Env.DB_HOST}. Hidden values are empty. */
  public record Field(String name, Action action, Optional<String> from, Optional<String> to) {}
}
