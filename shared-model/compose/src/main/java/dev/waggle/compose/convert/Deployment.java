package dev.waggle.compose.convert;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts a service's {@code deploy} section, and the older keys that it overrides. */
record Deployment(Conversion stack, Value service) {
  private static final Pattern RESTART =
      Pattern.compile("(no|always|unless-stopped|on-failure)(?:: ?(\\d{1,9}))?");

  Body body(boolean mustComplete) {
    Value deploy = service.get("deploy");
    Body resources =
        Body.of("Limits.NanoCPUs", service.get("cpus").json())
            .put("Limits.MemoryBytes", service.get("mem_limit").json())
            .put("Limits.Pids", service.get("pids_limit").json())
            .put("Reservations.MemoryBytes", service.get("mem_reservation").json())
            .merge(deploy.get("resources").body());
    boolean isJob = deploy.text("mode").endsWith("job");
    boolean becomesJob = mustComplete && !isJob;
    if (becomesJob) {
      stack.info(service, "becomes a job, because another service waits for it to complete");
      stack.warnNoEffect(deploy.get("update_config"), "on a job: remove it");
    }
    return Body.of("Mode", mode(isJob || becomesJob))
        .put("UpdateConfig", becomesJob ? null : update(deploy.get("update_config")))
        .put("RollbackConfig", update(deploy.get("rollback_config")))
        .put("EndpointSpec", Body.of("Mode", deploy.text("endpoint_mode")))
        .put("TaskTemplate.Resources", resources)
        .put("TaskTemplate.Placement", deploy.get("placement").body())
        .put("TaskTemplate.RestartPolicy", restart(deploy.get("restart_policy")))
        .put("TaskTemplate.LogDriver", service.get("logging").json())
        .put("TaskTemplate.ForceUpdate", 0L);
  }

  private Body mode(boolean isJob) {
    Value replicas = service.get("deploy.replicas").or(service.get("scale"));
    if (service.text("deploy.mode").startsWith("global")) {
      if (replicas.isPresent()) {
        stack.error(replicas, "a global service has one task on each node: remove this key");
      }
      return Body.of(isJob ? "GlobalJob" : "Global", new Body());
    }
    // A service with a count is restarted after status 0, as a server must be.
    boolean isServer = !isJob && !stack.isDocker() && service.get("expose").isPresent();
    Object count = isServer && !replicas.isPresent() ? Long.valueOf(1) : replicas.json();
    return isJob
        ? Body.of("ReplicatedJob", Body.of("MaxConcurrent", count).put("TotalCompletions", count))
        : Body.of("Replicated", Body.of("Replicas", count));
  }

  private static @Nullable Body update(Value config) {
    return config.isPresent() ? Body.of("Parallelism", 1L).merge(config.body()) : null;
  }

  private @Nullable Body restart(Value policy) {
    Value restart = service.get("restart");
    Matcher parts = RESTART.matcher(restart.text());
    if (policy.isPresent()) {
      return policy.body().put("Condition", condition(policy.text("condition")));
    } else if (restart.is("no") && stack.isDocker()) {
      stack.warning(restart, ValueReader.DROPPED);
    } else if (parts.matches()) {
      return Body.of("Condition", condition(parts.group(1)))
          .put("MaxAttempts", parts.group(2) == null ? null : Long.valueOf(parts.group(2)));
    } else if (restart.isPresent()) {
      stack.error(restart, "must be one of no, always, unless-stopped, on-failure[:ATTEMPTS]");
    }
    return null;
  }

  private static String condition(String word) {
    return Map.of("no", "none", "always", "any", "unless-stopped", "any").getOrDefault(word, word);
  }
}
