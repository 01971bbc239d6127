package dev.waggle.model.policy;

import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.GoText;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns the labels of a service into its {@link Policies}. */
final class ServiceLabels {

  private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");
  private static final Pattern SERVICE = Pattern.compile("/?[a-zA-Z0-9][\\w-]{0,62}");
  private static final Duration DEFAULT_LATE = Duration.ofHours(1);

  private final ServiceSpec spec;
  private final LabelReader reader;

  ServiceLabels(ServiceSpec spec) {
    this.spec = spec;
    this.reader = new LabelReader(spec.labelsOrEmpty(), Label.Owner.SERVICE);
  }

  Policies read() {
    VolumeLabels volumes = new VolumeLabels(spec, reader);
    return new Policies(
        reader.read(Label.REBALANCE, this::rebalance),
        reader.read(Label.DEPENDS_ON, this::dependencies).orElse(List.of()),
        cron(),
        volumes.pinned(),
        reader
            .read(
                Label.RUN,
                value -> RunParser.parse(value, spec.taskTemplateOrEmpty().reservations()))
            .flatMap(options -> options),
        new AutoscaleLabels(spec, reader).read(),
        volumes.rules(),
        reader.read(Label.TIMEOUT, this::timeout));
  }

  List<LabelFault> faults() {
    read();
    maxUnavailable();
    replaceUnhealthy();
    if (reader.has(Label.CRON)) {
      verifyTimes();
    }
    SiteLabels.read(reader);
    reader.read(Label.SITE_SHARED, value -> LabelReader.oneOf(value, "true", "false"));
    reader.read(Label.VOLUMES_SHARED, value -> LabelReader.oneOf(value, "true", "false"));
    reader.requireExact(Label.CLIENT_ADDRESS, "node");
    return reader.faults();
  }

  Optional<Long> maxUnavailable() {
    return reader.read(
        Label.MAX_UNAVAILABLE,
        value -> {
          BadValue.unless(spec.isReplicated(), needsMode(spec, "replicated"));
          BadValue.unless(
              value.matches("[1-9]\\d{0,5}"), "it must be a number of replicas, at least 1");
          return Long.valueOf(value);
        });
  }

  Optional<Duration> replaceUnhealthy() {
    return reader.read(
        Label.REPLACE_UNHEALTHY,
        value ->
            value.equalsIgnoreCase("never")
                ? Labels.NEVER
                : LabelReader.duration(value, "1s", "720h"));
  }

  Optional<Schedule> verifySchedule() {
    return verifyTimes()
        .flatMap(times -> cron().map(own -> new Schedule(times, own.zone(), false, own.late())));
  }

  private Optional<String> verifyTimes() {
    return reader
        .read(Label.CRON_VERIFY, value -> value.equalsIgnoreCase("never") ? "" : times(value))
        .filter(times -> !times.isEmpty());
  }

  static String needsMode(ServiceSpec spec, String modes) {
    return "it needs the mode " + modes + ", and this service is " + spec.modeOrDefault().apiName();
  }

  private boolean rebalance(String value) {
    BadValue.unless(spec.isReplicated(), needsMode(spec, "replicated"));
    return LabelReader.oneOf(value, "auto", "never").equals("auto");
  }

  private List<String> dependencies(String value) {
    List<String> names =
        SEPARATOR
            .splitAsStream(value)
            .filter(name -> !name.isEmpty())
            .map(this::fullName)
            .distinct()
            .toList();
    BadValue.unless(
        names.size() <= Policies.MAX_DEPENDENCIES,
        "it names more than " + Policies.MAX_DEPENDENCIES + " services");
    BadValue.unless(
        names.stream().noneMatch(spec.nameOrEmpty()::equalsIgnoreCase),
        spec.nameOrEmpty() + " would wait for itself");
    return names;
  }

  private String fullName(String name) {
    BadValue.unless(
        SERVICE.matcher(name).matches(),
        GoText.quoted(name) + " is not the name of a service; list only names, without conditions");
    String stack = spec.labelsOrEmpty().getOrDefault(Labels.STACK, "");
    if (name.startsWith("/")) {
      return name.substring(1);
    }
    return stack.isEmpty() ? name : stack + "_" + name;
  }

  /** One invalid cron label voids the schedule, or the job might run at the wrong time. */
  private Optional<Schedule> cron() {
    if (!reader.has(Label.CRON)) {
      Stream.of(Label.CRON_ZONE, Label.CRON_OVERLAP, Label.CRON_LATE, Label.CRON_VERIFY)
          .forEach(label ->
              reader.forbid(
                  label, "it needs a schedule beside it, such as " + Label.CRON.example()));
      return Optional.empty();
    }
    int faults = reader.faults().size();
    Optional<String> expression = reader.read(Label.CRON, this::expression);
    String zone = reader.read(Label.CRON_ZONE, ServiceLabels::zone).orElse("UTC");
    String overlap =
        reader
            .read(Label.CRON_OVERLAP, value -> LabelReader.oneOf(value, "skip", "replace"))
            .orElse("skip");
    Duration late =
        reader
            .read(Label.CRON_LATE, value -> LabelReader.duration(value, "1m", "168h"))
            .orElse(DEFAULT_LATE);
    return reader.faults().size() == faults
        ? expression.map(text -> new Schedule(text, zone, overlap.equals("replace"), late))
        : Optional.empty();
  }

  private String expression(String value) {
    BadValue.unless(spec.isJob(), needsMode(spec, "replicated-job or global-job"));
    BadValue.unless(
        spec.labelsOrEmpty().keySet().stream().noneMatch(key -> key.startsWith("swarm.cronjob.")),
        "with the labels swarm.cronjob.* beside it the job would run twice: remove them");
    boolean isEmpty =
        spec.modeOrDefault() instanceof ServiceMode.ReplicatedJob job
            && Math.min(job.maxConcurrentOrDefault(), job.totalCompletionsOrDefault()) == 0;
    BadValue.unless(
        !isEmpty
            || spec.labelsOrEmpty().keySet().stream()
                .anyMatch(key -> key.startsWith(Labels.IMPORT)),
        "a job with 0 replicas would never run: give it 1. The value manual suspends a job");
    return times(value);
  }

  private static String times(String value) {
    // The list form of a stack file's labels keeps the quotes.
    String text =
        value
            .replaceAll("^([\"'])(.*)\\1$", "$2")
            .strip()
            .replaceAll("\\s+", " ")
            .toLowerCase(Locale.ROOT);
    if (!text.equals(Schedule.MANUAL)) {
      CronExpression.parse(text);
    }
    return text;
  }

  private static String zone(String value) {
    return ZoneId.getAvailableZoneIds().stream()
        .filter(value::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() -> new BadValue("there is no time zone " + GoText.quoted(value)));
  }

  private Duration timeout(String value) {
    BadValue.unless(spec.isJob(), needsMode(spec, "replicated-job or global-job"));
    return LabelReader.duration(value, "1s", "720h");
  }
}
