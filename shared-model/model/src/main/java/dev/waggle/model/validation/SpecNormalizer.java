package dev.waggle.model.validation;

import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.FailureAction;
import dev.waggle.model.spec.service.Limit;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.ResourceRequirements;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.spec.service.UpdateOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Normalizes a submitted spec for storage, with exactly the changes that Docker makes, because
 * clients compare specs. The spec must have passed {@link SpecValidator}. Network names are not
 * resolved here.
 */
public final class SpecNormalizer {
  private static final String RUNTIME = "container";

  private SpecNormalizer() {}

  /** Normalizes a service. Calls {@code generatedName} only if the spec has no name. */
  public static ServiceSpec service(ServiceSpec sent, Supplier<String> generatedName) {
    return new ServiceSpec(
        Optional.of(OmitEmpty.text(sent.name()).orElseGet(generatedName)),
        Optional.of(sent.labelsOrEmpty()),
        Optional.of(task(sent.taskTemplateOrEmpty())),
        Optional.of(mode(sent.modeOrDefault())),
        sent.updateConfig().map(SpecNormalizer::update),
        sent.rollbackConfig().map(SpecNormalizer::update),
        Optional.empty(),
        sent.endpointSpec().map(SpecNormalizer::endpoint),
        sent.extra());
  }

  /** Normalizes a node. Role and availability become lower case. */
  public static NodeSpec node(NodeSpec sent) {
    return new NodeSpec(
        OmitEmpty.text(sent.name()),
        Optional.of(sent.labelsOrEmpty()),
        Optional.of(sent.wantedRole().apiName()),
        Optional.of(sent.availabilityOrDefault().apiName()),
        sent.extra());
  }

  public static SecretSpec secret(SecretSpec sent) {
    return new SecretSpec(
        sent.name(),
        Optional.of(sent.labelsOrEmpty()),
        sent.data(),
        sent.driver().map(SpecNormalizer::driver),
        sent.templating().map(SpecNormalizer::driver),
        sent.extra());
  }

  public static ConfigSpec config(ConfigSpec sent) {
    return new ConfigSpec(
        sent.name(),
        Optional.of(sent.labelsOrEmpty()),
        sent.data(),
        sent.templating().map(SpecNormalizer::driver),
        sent.extra());
  }

  private static ServiceMode mode(ServiceMode sent) {
    return switch (sent) {
      case ServiceMode.Replicated r -> new ServiceMode.Replicated(Optional.of(r.wantedTasks()));
      case ServiceMode.ReplicatedJob job ->
          new ServiceMode.ReplicatedJob(
              Optional.of(job.maxConcurrentOrDefault()),
              Optional.of(job.totalCompletionsOrDefault()));
      case ServiceMode.Global _, ServiceMode.GlobalJob _ -> sent;
    };
  }

  private static TaskSpec task(TaskSpec sent) {
    return new TaskSpec(
        sent.containerSpec().map(ContainerNormalizer::container),
        sent.pluginSpec(),
        sent.networkAttachmentSpec(),
        sent.resources().map(SpecNormalizer::resources),
        sent.restartPolicy().map(SpecNormalizer::restart),
        sent.placement().map(SpecNormalizer::placement),
        OmitEmpty.list(sent.networks())
            .map(all -> all.stream().map(SpecNormalizer::attachment).toList()),
        sent.logDriver().map(SpecNormalizer::driver),
        Optional.of(sent.forceUpdateOrZero()),
        Optional.of(RUNTIME),
        sent.extra());
  }

  private static ResourceRequirements resources(ResourceRequirements sent) {
    return new ResourceRequirements(
        sent.limits().map(SpecNormalizer::limit),
        sent.reservations().map(SpecNormalizer::amounts),
        sent.swapBytes(),
        sent.memorySwappiness(),
        sent.extra());
  }

  private static Limit limit(Limit sent) {
    return new Limit(
        OmitEmpty.number(sent.nanoCpus()),
        OmitEmpty.number(sent.memoryBytes()),
        OmitEmpty.number(sent.pids()),
        sent.extra());
  }

  private static Resources amounts(Resources sent) {
    return new Resources(
        OmitEmpty.number(sent.nanoCpus()),
        OmitEmpty.number(sent.memoryBytes()),
        OmitEmpty.list(sent.genericResources()),
        sent.extra());
  }

  private static RestartPolicy restart(RestartPolicy sent) {
    return new RestartPolicy(
        Optional.of(OmitEmpty.text(sent.condition()).orElse(RestartCondition.ANY.apiName())),
        sent.delay(),
        Optional.of(sent.maxAttemptsOrZero()),
        sent.window(),
        sent.extra());
  }

  private static Placement placement(Placement sent) {
    return new Placement(
        OmitEmpty.list(sent.constraints()),
        OmitEmpty.list(sent.preferences()),
        OmitEmpty.number(sent.maxReplicas()),
        OmitEmpty.list(sent.platforms()),
        sent.extra());
  }

  private static NetworkAttachmentConfig attachment(NetworkAttachmentConfig sent) {
    return new NetworkAttachmentConfig(
        OmitEmpty.text(sent.target()),
        OmitEmpty.list(sent.aliases()),
        OmitEmpty.map(sent.driverOpts()),
        sent.extra());
  }

  static Driver driver(Driver sent) {
    Optional<Map<String, String>> options = OmitEmpty.map(sent.options());
    return new Driver(OmitEmpty.text(sent.name()), options, sent.extra());
  }

  /** In an update config that is present, a missing parallelism means 0: all at once. */
  private static UpdateConfig update(UpdateConfig sent) {
    return new UpdateConfig(
        Optional.of(sent.parallelismOrZero()),
        OmitEmpty.time(sent.delay()),
        Optional.of(OmitEmpty.text(sent.failureAction()).orElse(FailureAction.PAUSE.apiName())),
        OmitEmpty.time(sent.monitor()),
        Optional.of(sent.maxFailureRatioOrZero()),
        Optional.of(OmitEmpty.text(sent.order()).orElse(UpdateOrder.STOP_FIRST.apiName())),
        sent.extra());
  }

  private static EndpointSpec endpoint(EndpointSpec sent) {
    Optional<List<PortConfig>> ports =
        OmitEmpty.list(sent.ports()).map(all -> all.stream().map(SpecNormalizer::port).toList());
    return new EndpointSpec(Optional.of(sent.modeOrDefault().apiName()), ports, sent.extra());
  }

  private static PortConfig port(PortConfig sent) {
    return new PortConfig(
        OmitEmpty.text(sent.name()),
        Optional.of(sent.protocolOrDefault().apiName()),
        OmitEmpty.number(sent.targetPort()),
        OmitEmpty.number(sent.publishedPort()),
        Optional.of(sent.publishModeOrDefault().apiName()),
        sent.extra());
  }
}
