package dev.waggle.model.policy;

import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.Use;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the {@code dev.waggle.autoscale} labels. One invalid label disables autoscaling. */
record AutoscaleLabels(ServiceSpec spec, LabelReader reader) {
  private static final int MAX_REPLICAS = 1_000;
  private static final int MAX_PERCENT = 1_000;
  private static final Pattern RANGE = Pattern.compile("(\\d{1,9}) *- *(\\d{1,9})");
  private static final Pattern PERCENT = Pattern.compile("(\\d{1,9}) ?%");
  private static final Duration DOWN_AFTER = Duration.ofMinutes(5);

  Optional<Autoscale> read() {
    if (!reader.has(Label.AUTOSCALE)) {
      Stream.of(Label.AUTOSCALE_CPU, Label.AUTOSCALE_MEMORY, Label.AUTOSCALE_DOWN_AFTER)
          .forEach(label ->
              reader.forbid(
                  label,
                  "remove it too, or put a range beside it, such as " + Label.AUTOSCALE.example()));
      return Optional.empty();
    }
    int faults = reader.faults().size();
    Optional<Autoscale> range = reader.read(Label.AUTOSCALE, this::range);
    Use target =
        new Use(
            target(Label.AUTOSCALE_CPU, Measure.CPU),
            target(Label.AUTOSCALE_MEMORY, Measure.MEMORY));
    Duration downAfter =
        reader
            .read(Label.AUTOSCALE_DOWN_AFTER, value -> LabelReader.duration(value, "30s", "24h"))
            .orElse(DOWN_AFTER);
    return reader.faults().size() == faults
        ? range.map(read -> new Autoscale(read.min(), read.max(), target, downAfter))
        : Optional.empty();
  }

  private Autoscale range(String value) {
    BadValue.unless(spec.isReplicated(), ServiceLabels.needsMode(spec, "replicated"));
    Matcher range = RANGE.matcher(value);
    BadValue.unless(range.matches(), "write the replicas as MIN-MAX");
    long min = Long.parseLong(range.group(1));
    long max = Long.parseLong(range.group(2));
    BadValue.unless(min >= 1 && max <= MAX_REPLICAS, "the replicas must be from 1 to 1,000");
    BadValue.unless(min <= max, "write the smaller number first");
    BadValue.unless(
        !reader.has(Label.VOLUMES)
            || Label.VOLUMES.is(spec.labelsOrEmpty(), VolumeRules.PER_NODE)
            || LocalData.of("service", spec.taskTemplateOrEmpty(), 1)
                .equals(LocalData.of("service", spec.taskTemplateOrEmpty(), 2)),
        "a service with pinned volumes for each slot cannot autoscale: it would leave data behind");
    BadValue.unless(
        reader.has(Label.AUTOSCALE_CPU) || reader.has(Label.AUTOSCALE_MEMORY),
        "it needs a target beside it, such as " + Label.AUTOSCALE_CPU.example());
    return new Autoscale(min, max, Use.UNKNOWN, DOWN_AFTER);
  }

  private OptionalLong target(Label label, Measure measure) {
    return reader
        .read(label, value -> OptionalLong.of(amount(value, measure)))
        .orElse(OptionalLong.empty());
  }

  private long amount(String value, Measure measure) {
    Matcher number = PERCENT.matcher(value);
    long percent = number.matches() ? Long.parseLong(number.group(1)) : 0;
    BadValue.unless(
        percent >= 1 && percent <= MAX_PERCENT, "it must be a whole percentage from 1% to 1000%");
    TaskSpec task = spec.taskTemplateOrEmpty();
    BadValue.unless(
        measure.base(task) > 0,
        "it is a share of a task's reservation or limit, and the service has neither: set deploy.resources, or --reserve-"
            + measure.word());
    long amount = Math.max(1, Math.round(measure.base(task) / 100.0 * percent));
    long limit = measure.limit(task);
    BadValue.unless(
        limit == 0 || amount * Autoscale.TOLERANCE < limit,
        "with a limit of %s the service would never grow: keep the target at 90%% of the limit or less"
            .formatted(measure.text(limit)));
    return amount;
  }
}
