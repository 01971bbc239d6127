package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Meta;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.PayloadSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A secret or a config, without its bytes, and the services that use it.
 *
 * @param labels the label keys
 * @param bytes the size of a config
 * @param ofVolume whether a cluster volume needs it
 */
public record PayloadUse(
    String id,
    String name,
    Meta meta,
    Optional<String> stack,
    Set<String> labels,
    Optional<Long> bytes,
    Optional<String> driver,
    List<Service> services,
    boolean ofVolume) {

  static List<PayloadUse> secrets(ClusterState state) {
    Map<SecretId, List<Service>> registryUsers = new HashMap<>();
    for (Service service : state.services()) {
      RegistrySecrets.of(state, service.spec().taskTemplateOrEmpty())
          .ifPresent(secret ->
              registryUsers.computeIfAbsent(secret.id(), _ -> new ArrayList<>()).add(service));
    }
    Set<String> ofVolumes =
        state.volumes().stream()
            .flatMap(volume -> volume.bookkeeping().secrets().values().stream())
            .collect(Collectors.toSet());
    return byName(
        state.secrets().values(),
        secret ->
            Stream.concat(
                    state.servicesUsing(secret.id()).stream(),
                    registryUsers.getOrDefault(secret.id(), List.of()).stream())
                .toList(),
        (secret, users) ->
            of(
                secret.key(),
                secret.meta(),
                secret.spec(),
                Optional.empty(),
                users,
                ofVolumes.contains(secret.name())));
  }

  static List<PayloadUse> configs(ClusterState state) {
    return byName(
        state.configs().values(),
        config -> state.servicesUsing(config.id()),
        (config, users) ->
            of(
                config.key(),
                config.meta(),
                config.spec(),
                config.spec().data().map(data -> (long) data.size()),
                users,
                false));
  }

  /** Lists the current versions by name, each including the users of its superseded versions. */
  private static <T extends PayloadObject<T>> List<PayloadUse> byName(
      Collection<T> all,
      Function<T, List<Service>> usersOf,
      BiFunction<T, List<Service>, PayloadUse> use) {
    Map<String, Map<ServiceId, Service>> users = new HashMap<>();
    for (T one : all) {
      Map<ServiceId, Service> ofName = users.computeIfAbsent(one.name(), _ -> new TreeMap<>());
      usersOf.apply(one).forEach(service -> ofName.put(service.id(), service));
    }
    return all.stream()
        .filter(one -> !one.isSuperseded())
        .map(one -> use.apply(one, List.copyOf(users.getOrDefault(one.name(), Map.of()).values())))
        .sorted(Comparator.comparing(PayloadUse::name))
        .toList();
  }

  private static PayloadUse of(
      String id,
      Meta meta,
      PayloadSpec spec,
      Optional<Long> bytes,
      List<Service> services,
      boolean ofVolume) {
    Map<String, String> labels = spec.labelsOrEmpty();
    return new PayloadUse(
        id,
        spec.nameOrEmpty(),
        meta,
        Texts.stack(labels),
        labels.keySet(),
        bytes,
        spec.driverName(),
        services,
        ofVolume);
  }

  public Health health() {
    return services.isEmpty() && !ofVolume ? Health.IDLE : Health.OK;
  }

  public String text() {
    if (services.isEmpty()) {
      return ofVolume ? "Used by a volume" : "Not used";
    }
    return "Used by " + Words.count(services.size(), "service");
  }
}
