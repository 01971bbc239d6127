package dev.waggle.manager.core.view.survey;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Meta;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.PayloadSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A secret or a config, without its bytes, and the services that use it.
 *
 * @param labels their names
 * @param bytes of a config
 */
public record PayloadUse(
    String id,
    String name,
    Meta meta,
    Optional<String> stack,
    Set<String> labels,
    Optional<Long> bytes,
    List<Service> services) {
  static List<PayloadUse> secrets(ClusterState state) {
    return byName(
        state.secrets().stream()
            .map(
                secret ->
                    of(
                        secret.key(),
                        secret.meta(),
                        secret.spec(),
                        Optional.empty(),
                        state.servicesUsing(secret.id()))));
  }

  static List<PayloadUse> configs(ClusterState state) {
    return byName(
        state.configs().stream()
            .map(
                config ->
                    of(
                        config.key(),
                        config.meta(),
                        config.spec(),
                        config.spec().data().map(data -> (long) data.size()),
                        state.servicesUsing(config.id()))));
  }

  private static PayloadUse of(
      String id, Meta meta, PayloadSpec spec, Optional<Long> bytes, List<Service> services) {
    Map<String, String> labels = spec.labelsOrEmpty();
    return new PayloadUse(
        id, spec.nameOrEmpty(), meta, Texts.stack(labels), labels.keySet(), bytes, services);
  }

  private static List<PayloadUse> byName(Stream<PayloadUse> all) {
    return all.sorted(Comparator.comparing(PayloadUse::name)).toList();
  }

  public Health health() {
    return services.isEmpty() ? Health.IDLE : Health.OK;
  }

  public String text() {
    return services.isEmpty() ? "Not used" : "Used by " + Units.count(services.size(), "service");
  }
}
