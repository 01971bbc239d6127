package dev.waggle.model.validation;

import static dev.waggle.model.validation.Checks.first;
import static dev.waggle.model.validation.Checks.when;
import static dev.waggle.model.validation.Violation.bad;
import static dev.waggle.model.validation.Violation.invalid;

import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Duration;
import java.util.Optional;

/**
 * Returns the first violation in a submitted spec, in Docker's order and wording. Only the spec
 * itself is checked: whether names are taken and references exist is decided against the state.
 */
public final class SpecValidator {
  /** The label of Docker's predefined networks. Users cannot set it. */
  public static final String PREDEFINED = "com.docker.swarm.predefined";

  public static final long MAX_REPLICAS = ServiceRules.MAX_TASKS;

  public static final int SECRET_LIMIT = 512_000;
  public static final int CONFIG_LIMIT = 1_024_000;
  private static final Duration MIN_EXPIRY = Duration.ofHours(1);

  private SpecValidator() {}

  /** Validates a service. An empty name is allowed, because one is generated. */
  public static Optional<Violation> service(ServiceSpec spec) {
    return first(() -> ServiceConversion.fault(spec), () -> ServiceRules.fault(spec));
  }

  /** Returns how many evaluation steps the spec's Go templates cost during validation. */
  public static long templateSteps(ServiceSpec spec) {
    return ContainerRules.templateSteps(spec.taskTemplateOrEmpty().containerOrEmpty());
  }

  public static Optional<Violation> node(NodeSpec spec) {
    String role = spec.role().orElse("");
    String availability = spec.availability().orElse("");
    return first(
        () -> when(Role.fromApi(role).isEmpty(), () -> bad("invalid Role: " + GoText.quoted(role))),
        () ->
            when(
                Availability.fromApi(availability).isEmpty(),
                () -> bad("invalid Availability: " + GoText.quoted(availability))));
  }

  public static Optional<Violation> secret(SecretSpec spec) {
    return first(
        () -> Names.file(spec.nameOrEmpty()),
        () -> spec.driver().flatMap(SpecValidator::secretDriver),
        () -> payload(spec.driver().isEmpty(), spec.data(), "secret", SECRET_LIMIT));
  }

  private static Optional<Violation> secretDriver(Driver driver) {
    return when(
        driver.name().orElse("").isEmpty(), () -> invalid("secret driver must have a name"));
  }

  public static Optional<Violation> config(ConfigSpec spec) {
    return first(
        () -> Names.file(spec.nameOrEmpty()),
        () -> payload(true, spec.data(), "config", CONFIG_LIMIT));
  }

  private static Optional<Violation> payload(
      boolean needed, Optional<Payload> data, String kind, int limit) {
    int size = data.map(Payload::size).orElse(0);
    return when(
        needed && (size == 0 || size >= limit),
        () -> invalid(kind + " data must be larger than 0 and less than " + limit + " bytes"));
  }

  /** Validates a new swarm network. */
  public static Optional<Violation> network(NetworkSpec spec) {
    return first(
        () ->
            when(
                spec.isIngress() && spec.isAttachable(),
                () -> invalid("ingress network cannot be attachable")),
        () -> Names.dns(spec.nameOrEmpty()),
        () -> when(spec.labelsOrEmpty().containsKey(PREDEFINED), SpecValidator::predefined),
        () -> when(spec.isIngress() && !isOverlay(spec), SpecValidator::ingressDriver),
        () -> spec.ipamOptions().flatMap(IpamRules::fault));
  }

  private static boolean isOverlay(NetworkSpec spec) {
    String driver = spec.driverConfiguration().flatMap(Driver::name).orElse("");
    return driver.isEmpty() || driver.equals("overlay");
  }

  private static Violation predefined() {
    return new Violation(
        Violation.Kind.PERMISSION_DENIED,
        "label "
            + PREDEFINED
            + " is for internally created predefined networks and cannot be applied by users");
  }

  private static Violation ingressDriver() {
    return new Violation(
        Violation.Kind.UNIMPLEMENTED,
        "only overlay driver is currently supported for ingress network");
  }

  /** Validates the cluster's settings, at init or update. Zero means unset. */
  public static Optional<Violation> cluster(ClusterSpec spec) {
    String name = spec.name().orElse("");
    CaConfig ca = spec.caConfig().orElse(CaConfig.DEFAULT);
    Duration heartbeat = spec.heartbeatPeriod();
    return first(
        () ->
            when(
                !name.isEmpty() && !name.equals("default"),
                () -> bad("swarm spec must be named \"default\"")),
        () -> ExternalCaRules.check(spec.externalCas()),
        () ->
            when(
                ca.signingCaCert().orElse("").isEmpty() && !ca.signingCaKey().orElse("").isEmpty(),
                () ->
                    bad(
                        "if a signing CA key is provided, the signing CA cert must also be"
                            + " provided")),
        () ->
            when(
                spec.nodeCertExpiry().compareTo(MIN_EXPIRY) < 0,
                () -> invalid("minimum certificate expiry time is: 1h0m0s")),
        () ->
            when(
                heartbeat.isNegative(),
                () -> invalid("heartbeat time period cannot be a negative duration")));
  }
}
