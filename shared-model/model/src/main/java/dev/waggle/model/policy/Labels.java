package dev.waggle.model.policy;

import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses and validates Waggle's labels. */
public final class Labels {
  /** The value of a pin by which a person accepts that its data has started empty. */
  public static final String LOSS_ACCEPTED = "accepted";

  /** The duration that a label gives as {@code never}. */
  public static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

  /** The label by which the docker command groups a stack. */
  public static final String STACK = "com.docker.stack.namespace";

  /** A service's image as its stack file names it. */
  public static final String STACK_IMAGE = "com.docker.stack.image";

  /** The prefix of the labels that {@code waggle import} writes. */
  static final String IMPORT = Label.PREFIX + "import.";

  private static final Pattern VOLUME = Pattern.compile("[a-zA-Z0-9][\\w.-]{0,254}");

  private Labels() {}

  /** Returns the policies of the service's labels. Invalid labels are ignored. */
  public static Policies policies(ServiceSpec spec) {
    return new ServiceLabels(spec).read();
  }

  /** It is read from the spec each time, so it is no part of the stored {@link Policies}. */
  public static Optional<Long> maxUnavailable(ServiceSpec spec) {
    return spec.labelsOrEmpty().containsKey(Label.MAX_UNAVAILABLE.key())
        ? new ServiceLabels(spec).maxUnavailable()
        : Optional.empty();
  }

  /** How long an unhealthy task is kept in any case; perhaps {@link #NEVER}. Not stored either. */
  public static Optional<Duration> replaceUnhealthy(ServiceSpec spec) {
    return spec.labelsOrEmpty().containsKey(Label.REPLACE_UNHEALTHY.key())
        ? new ServiceLabels(spec).replaceUnhealthy()
        : Optional.empty();
  }

  /** When a cron job is verified. Not stored either. */
  public static Optional<Schedule> verifySchedule(ServiceSpec spec) {
    return spec.labelsOrEmpty().containsKey(Label.CRON_VERIFY.key())
        ? new ServiceLabels(spec).verifySchedule()
        : Optional.empty();
  }

  public static List<LabelFault> faults(ServiceSpec spec) {
    LabelReader container =
        new LabelReader(
            spec.taskTemplateOrEmpty().containerOrEmpty().labels().orElse(Map.of()),
            Label.Owner.CONTAINER);
    return Stream.concat(new ServiceLabels(spec).faults().stream(), container.faults().stream())
        .toList();
  }

  public static List<LabelFault> faults(NodeSpec spec) {
    LabelReader reader = new LabelReader(spec.labelsOrEmpty(), Label.Owner.NODE);
    reader.read(Label.CLEANUP, value -> LabelReader.oneOf(value, "auto", "never"));
    reader.read(Label.PRIVILEGED, value -> LabelReader.oneOf(value, "allow"));
    for (String volume : pins(spec)) {
      reader.read(
          Label.PIN.key() + volume,
          Label.PIN,
          value -> {
            BadValue.unless(isVolumeName(volume), "it must end with the name of a volume");
            return LabelReader.oneOf(value, "here", LOSS_ACCEPTED);
          });
    }
    return reader.faults();
  }

  public static List<LabelFault> faults(PayloadSpec spec) {
    LabelReader reader =
        new LabelReader(
            spec.labelsOrEmpty(),
            spec instanceof SecretSpec ? Label.Owner.SECRET : Label.Owner.CONFIG);
    reader.requireExact(Label.ON_CHANGE, "replace");
    if (spec instanceof SecretSpec) {
      reader.read(Label.REGISTRY, value -> registryPrefix(spec, value));
    }
    return reader.faults();
  }

  /** The {@link RegistryPrefix} of a secret whose label and content are valid. */
  public static Optional<String> registry(PayloadSpec spec) {
    return spec instanceof SecretSpec && spec.labelsOrEmpty().containsKey(Label.REGISTRY.key())
        ? new LabelReader(spec.labelsOrEmpty(), Label.Owner.SECRET)
            .read(Label.REGISTRY, value -> registryPrefix(spec, value))
        : Optional.empty();
  }

  private static String registryPrefix(PayloadSpec spec, String value) {
    String prefix = RegistryPrefix.parse(value);
    BadValue.unless(
        spec.templating().flatMap(Driver::name).orElse("").isEmpty(),
        "the secret cannot be a template: leave out its template driver");
    BadValue.unless(
        spec.driverName().isEmpty(),
        "the secret cannot have a driver: give it the password itself");
    // An update that changes only labels has no data to check.
    spec.data().filter(data -> data.size() > 0).ifPresent(RegistryAccount::of);
    return prefix;
  }

  /** The volumes that the node's labels pin to it. */
  public static List<String> pins(NodeSpec spec) {
    return spec.labelsOrEmpty().keySet().stream()
        .filter(key -> key.startsWith(Label.PIN.key()))
        .map(key -> key.substring(Label.PIN.key().length()))
        .toList();
  }

  public static boolean isVolumeName(String name) {
    return VOLUME.matcher(name).matches();
  }

  /** The names under {@value Label#PREFIX} that are stored and have no effect. */
  public static List<String> unknown(Map<String, String> labels) {
    return labels.keySet().stream()
        .filter(key -> key.startsWith(Label.PREFIX) && !key.startsWith(IMPORT))
        .filter(key -> !key.startsWith(OneOff.SERVICE) && !key.startsWith(Stopped.LABEL))
        .filter(key -> Label.nearest(key).isEmpty())
        .toList();
  }
}
