package dev.waggle.manager.core.state;

import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Autoscale;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.TreePSet;

/**
 * What is derived from the services: kept up to date with each change, never stored.
 *
 * @param byPreviousPayload by the ids of the secrets and configs that a rollback needs
 * @param globalWeights the global services and jobs, each with the weight of one of its tasks
 * @param wantedTasks the desired tasks of all services, each weighted by 1 + its networks
 * @param excessText the total excess length of their specs; see {@link SpecText}
 */
record ServiceIndexes(
    Index<String, ServiceId> byName,
    Index<String, ServiceId> byStack,
    Index<String, ServiceId> bySecret,
    Index<String, ServiceId> byConfig,
    Index<String, ServiceId> byPreviousPayload,
    TreePSet<ServiceId> updating,
    Table<ServiceId, Service> withPolicies,
    Table<ServiceId, Long> globalWeights,
    long wantedTasks,
    long excessText) {
  static ServiceIndexes empty() {
    return new ServiceIndexes(
        Index.empty(),
        Index.empty(),
        Index.empty(),
        Index.empty(),
        Index.empty(),
        TreePSet.empty(),
        Table.empty(),
        Table.empty(),
        0,
        0);
  }

  ServiceIndexes updated(Optional<Service> before, Optional<Service> after) {
    Optional<ServiceId> id = after.or(() -> before).map(Service::id);
    if (id.isEmpty()) {
      return this;
    }
    ServiceId service = id.get();
    boolean isUpdating = after.flatMap(s -> s.bookkeeping().updateRun()).isPresent();
    return new ServiceIndexes(
        byName.moved(service, before.map(ServiceIndexes::name), after.map(ServiceIndexes::name)),
        byStack.moved(service, before.flatMap(Service::stack), after.flatMap(Service::stack)),
        bySecret.movedAll(service, secrets(before), secrets(after)),
        byConfig.movedAll(service, configs(before), configs(after)),
        byPreviousPayload.movedAll(service, previousPayloads(before), previousPayloads(after)),
        isUpdating ? updating.plus(service) : updating.minus(service),
        withPolicies.changed(service, after.filter(s -> s.bookkeeping().policy().isPresent())),
        globalWeights.changed(
            service,
            after
                .map(Service::spec)
                .filter(spec -> spec.modeOrDefault().runsOnEachNode())
                .map(ServiceIndexes::weight)),
        wantedTasks + weightedTasks(after) - weightedTasks(before),
        excessText + excessText(after) - excessText(before));
  }

  /** An autoscaled service counts with its maximum, because scaling up cannot be refused. */
  private static long maxTasks(Service service) {
    long wanted = service.spec().modeOrDefault().wantedTasks();
    return wanted > 0 ? service.policies().autoscale().map(Autoscale::max).orElse(wanted) : wanted;
  }

  private static long weightedTasks(Optional<Service> service) {
    return service.map(s -> Math.min(Integer.MAX_VALUE, maxTasks(s)) * weight(s.spec())).orElse(0L);
  }

  /** Returns a task's size in objects: 1, plus 1 for its copy of each network. */
  private static long weight(ServiceSpec spec) {
    return 1L
        + spec.taskNetworks().size()
        + (spec.endpointSpec().filter(EndpointSpec::needsIngress).isPresent() ? 1 : 0);
  }

  private static long excessText(Optional<Service> service) {
    return service.map(s -> SpecText.excessLength(s.spec())).orElse(0L);
  }

  private static String name(Service service) {
    return NameKey.of(service.name());
  }

  private static Set<String> secrets(Optional<Service> service) {
    return keys(
        container(service)
            .flatMap(c -> c.secretsOrEmpty().stream())
            .map(SecretReference::secretId));
  }

  private static Set<String> configs(Optional<Service> service) {
    return keys(
        container(service)
            .flatMap(c -> c.configsOrEmpty().stream())
            .map(ConfigReference::configId));
  }

  private static Set<String> previousPayloads(Optional<Service> service) {
    return service.stream()
        .flatMap(Service::rollbackSpecs)
        .flatMap(spec -> PayloadIds.of(spec.taskTemplateOrEmpty()).stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<ContainerSpec> container(Optional<Service> service) {
    return service.map(s -> s.spec().taskTemplateOrEmpty().containerOrEmpty()).stream();
  }

  private static Set<String> keys(Stream<Optional<String>> ids) {
    return ids.flatMap(Optional::stream).collect(Collectors.toCollection(TreeSet::new));
  }
}
