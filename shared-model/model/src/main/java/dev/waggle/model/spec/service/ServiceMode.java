package dev.waggle.model.spec.service;

import java.util.Optional;

/** How many tasks a service has; in JSON an object whose only key is the mode. */
public sealed interface ServiceMode {
  default boolean isJob() {
    return false;
  }

  /** The desired replicas or completions; 0 for the global modes. */
  default long wantedTasks() {
    return 0;
  }

  default boolean runsOnEachNode() {
    return this instanceof Global || this instanceof GlobalJob;
  }

  /** The value in the API's {@code mode} filter. */
  String apiName();

  /** A fixed number of tasks, 1 by default. */
  record Replicated(Optional<Long> replicas) implements ServiceMode {
    public static final Replicated ONE = new Replicated(Optional.of(1L));

    @Override
    public long wantedTasks() {
      return replicas.orElse(1L);
    }

    @Override
    public String apiName() {
      return "replicated";
    }
  }

  /** One task on every node that fits. */
  record Global() implements ServiceMode {
    @Override
    public String apiName() {
      return "global";
    }
  }

  /** Runs until {@code totalCompletions} tasks have completed. */
  record ReplicatedJob(Optional<Long> maxConcurrent, Optional<Long> totalCompletions)
      implements ServiceMode {
    public long maxConcurrentOrDefault() {
      return maxConcurrent.orElse(1L);
    }

    public long totalCompletionsOrDefault() {
      return totalCompletions.orElse(maxConcurrentOrDefault());
    }

    @Override
    public long wantedTasks() {
      return totalCompletionsOrDefault();
    }

    @Override
    public boolean isJob() {
      return true;
    }

    @Override
    public String apiName() {
      return "replicated-job";
    }
  }

  /** Runs once on every node that fits. */
  record GlobalJob() implements ServiceMode {
    @Override
    public boolean isJob() {
      return true;
    }

    @Override
    public String apiName() {
      return "global-job";
    }
  }
}
