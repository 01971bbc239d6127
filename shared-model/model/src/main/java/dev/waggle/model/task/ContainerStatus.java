package dev.waggle.model.task;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The status of a task's container. The id is empty until the container exists. */
public record ContainerStatus(
    String containerId, long pid, long exitCode, Optional<Bookkeeping> bookkeeping) {
  /**
   * Status for managers only. Older versions did not store it.
   *
   * @param volumes the names of the container's volumes that its spec does not name: anonymous ones
   *     and those of its image
   * @param listeners all that a running task with a site or port listens on; empty if its node
   *     cannot tell
   * @param unhealthy present while a task that was healthy fails its check, and runs on
   * @param paused present while the container is paused
   * @param checked present while it runs with a health check, which may be its image's
   */
  public record Bookkeeping(
      List<String> volumes,
      Optional<List<Listener>> listeners,
      Optional<Kill> kill,
      Optional<Boolean> unhealthy,
      Optional<Boolean> paused,
      Optional<Boolean> checked) {
    public static final Bookkeeping NONE = new Bookkeeping(List.of());

    public Bookkeeping {
      volumes = List.copyOf(volumes);
      listeners = listeners.map(List::copyOf);
    }

    public Bookkeeping(List<String> volumes) {
      this(
          volumes,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }

    public Bookkeeping withVolumes(List<String> names) {
      return new Bookkeeping(names, listeners, kill, unhealthy, paused, checked);
    }

    public Bookkeeping withListeners(Optional<List<Listener>> all) {
      return new Bookkeeping(volumes, all, kill, unhealthy, paused, checked);
    }

    public Bookkeeping withKill(Optional<Kill> how) {
      return new Bookkeeping(volumes, listeners, how, unhealthy, paused, checked);
    }

    public Bookkeeping withUnhealthy(boolean is) {
      return new Bookkeeping(volumes, listeners, kill, flag(is), paused, checked);
    }

    public Bookkeeping withPaused(boolean is) {
      return new Bookkeeping(volumes, listeners, kill, unhealthy, flag(is), checked);
    }

    public Bookkeeping withChecked(boolean is) {
      return new Bookkeeping(volumes, listeners, kill, unhealthy, paused, flag(is));
    }

    private static Optional<Boolean> flag(boolean is) {
      return is ? Optional.of(true) : Optional.empty();
    }
  }

  public ContainerStatus(String containerId, long pid, long exitCode) {
    this(containerId, pid, exitCode, Optional.empty());
  }

  public ContainerStatus withBookkeeping(UnaryOperator<Bookkeeping> change) {
    Bookkeeping changed = change.apply(bookkeeping.orElse(Bookkeeping.NONE));
    return new ContainerStatus(
        containerId,
        pid,
        exitCode,
        Optional.of(changed).filter(it -> !it.equals(Bookkeeping.NONE)));
  }
}
