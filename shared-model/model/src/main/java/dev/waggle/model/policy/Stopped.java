package dev.waggle.model.policy;

import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.validation.SpecValidator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The spec of a stopped service. It asks for no task in a way that Docker's clients understand: 0
 * replicas, a manual schedule, or a constraint that no node meets. A label keeps what a start
 * restores.
 */
public final class Stopped {
  public static final String LABEL = Label.PREFIX + "stopped";

  /** Marks a stop that keeps the service from data which was reset. It lists that data. */
  private static final String BY_RESET = LABEL + ".reset";

  private static final String NOWHERE = "node.id==stopped";
  private static final String NOTHING_KEPT = "true";
  private static final String DEFERRED = "deferred";
  private static final Pattern COUNT = Pattern.compile("[1-9]\\d{0,5}");

  private Stopped() {}

  /** False once a client has scaled or scheduled the service again, and left the label. */
  public static boolean is(ServiceSpec spec) {
    String kept = spec.labelsOrEmpty().get(LABEL);
    if (kept == null) {
      return false;
    }
    if (spec.isReplicated()) {
      boolean wasScaledToZero = kept.equals("0") && spec.labelsOrEmpty().containsKey(BY_RESET);
      return spec.replicas() == 0 && (wasScaledToZero || COUNT.matcher(kept).matches());
    }
    return spec.isJob()
        ? spec.labelsOrEmpty()
            .getOrDefault(Label.CRON.key(), Schedule.MANUAL)
            .equals(Schedule.MANUAL)
        : constraints(spec).contains(NOWHERE);
  }

  /** A service with 0 replicas stays as it is. A job's run is for the caller to end. */
  public static ServiceSpec stop(ServiceSpec spec) {
    if (is(spec) || spec.isScaledToZero()) {
      return spec;
    }
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.remove(BY_RESET);
    if (spec.isReplicated()) {
      labels.put(LABEL, Long.toString(spec.replicas()));
      return spec.withLabels(labels).withReplicas(0);
    }
    String schedule = spec.isJob() ? labels.replace(Label.CRON.key(), Schedule.MANUAL) : null;
    labels.put(LABEL, schedule == null ? NOTHING_KEPT : schedule);
    return spec.isJob()
        ? spec.withLabels(labels)
        : withConstraints(
            spec.withLabels(labels), Stream.concat(constraints(spec).stream(), Stream.of(NOWHERE)));
  }

  /**
   * As {@link #stop}, for a service that must not start before its data is restored. One with 0
   * replicas is marked too, because a deploy would scale it up.
   */
  public static ServiceSpec stopForReset(ServiceSpec spec, List<String> data) {
    ServiceSpec stopped = stop(spec);
    Map<String, String> labels = new TreeMap<>(stopped.labelsOrEmpty());
    List<String> earlier = isByReset(spec) ? resetData(spec) : List.of();
    labels.put(
        BY_RESET,
        String.join(",", Stream.concat(earlier.stream(), data.stream()).distinct().toList()));
    if (!is(stopped) && stopped.isReplicated()) {
      labels.put(LABEL, "0");
    }
    return stopped.withLabels(labels);
  }

  /**
   * Ends the stop for this data. The service starts unless it waits for other data.
   *
   * @param stays whether a person had stopped it before the reset, or all that wait for this job
   */
  public static ServiceSpec release(ServiceSpec spec, String data, boolean stays) {
    if (!isByReset(spec)) {
      return spec;
    }
    List<String> left = resetData(spec).stream().filter(one -> !one.equals(data)).toList();
    ServiceSpec started = start(spec);
    if (!left.isEmpty()) {
      return stopForReset(started, left);
    }
    boolean isMigration = spec.isJob() && !spec.labelsOrEmpty().containsKey(Label.CRON.key());
    return !stays ? started : isMigration ? defer(started) : stop(started);
  }

  /** Stops a job without a schedule for as long as the services that it belongs to are stopped. */
  public static ServiceSpec defer(ServiceSpec job) {
    Map<String, String> labels = new TreeMap<>(job.labelsOrEmpty());
    labels.put(LABEL, DEFERRED);
    return job.withLabels(labels);
  }

  public static boolean isDeferred(ServiceSpec spec) {
    return is(spec) && DEFERRED.equals(spec.labelsOrEmpty().get(LABEL)) && !isByReset(spec);
  }

  public static boolean isByHand(ServiceSpec spec) {
    return is(spec) && !isDeferred(spec) && !isByReset(spec);
  }

  public static boolean isByReset(ServiceSpec spec) {
    return is(spec) && spec.labelsOrEmpty().containsKey(BY_RESET);
  }

  /** Says why services that a reset has stopped were not started, and what starts them. */
  public static String resetAdvice(String stack, List<String> services) {
    return "%s stopped, because data was reset. Once that is restored, run \"waggle stack start --stack %s %s\""
        .formatted(
            Words.names(services) + Words.form(services.size(), " stays", " stay"),
            stack,
            String.join(" ", services));
  }

  /** Says what a start has left out, and what starts it. */
  public static String startAdvice(String stack, List<String> services) {
    return "%s stopped: run \"waggle stack start --stack %s %s\""
        .formatted(
            Words.names(services) + Words.form(services.size(), " stays", " stay"),
            stack,
            String.join(" ", services));
  }

  /** Names the data whose reset has stopped it. 0.5 stored none, so the service stands for it. */
  public static List<String> resetData(ServiceSpec spec) {
    String data = spec.labelsOrEmpty().getOrDefault(BY_RESET, NOTHING_KEPT);
    return List.of((data.equals(NOTHING_KEPT) ? spec.nameOrEmpty() : data).split(",", -1));
  }

  /** Returns the spec as it was before the stop, with all changes since. */
  public static ServiceSpec start(ServiceSpec spec) {
    String kept = spec.labelsOrEmpty().get(LABEL);
    if (kept == null) {
      return spec;
    }
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.remove(LABEL);
    labels.remove(BY_RESET);
    if (!is(spec)) {
      return spec.withLabels(labels);
    }
    if (spec.isJob()) {
      labels.replace(Label.CRON.key(), kept);
      return spec.withLabels(labels);
    }
    return spec.isReplicated()
        ? spec.withLabels(labels)
            .withReplicas(Math.min(Long.parseLong(kept), SpecValidator.MAX_REPLICAS))
        : withConstraints(
            spec.withLabels(labels),
            constraints(spec).stream().filter(one -> !one.equals(NOWHERE)));
  }

  /** The replicas that the service has while it runs. */
  public static long replicas(ServiceSpec spec) {
    return start(spec).replicas();
  }

  private static List<String> constraints(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().placementOrDefault().constraintsOrEmpty();
  }

  private static ServiceSpec withConstraints(ServiceSpec spec, Stream<String> constraints) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    return spec.withTaskTemplate(
        task.withPlacement(
            task.placementOrDefault()
                .withConstraints(Optional.of(constraints.toList()).filter(all -> !all.isEmpty()))));
  }
}
