package dev.waggle.manager.core.deciders.policy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Builds service specs. Label names are given without the prefix {@code dev.waggle.}. */
public final class Specs {
  private Specs() {}

  public static ServiceSpec spec(ServiceFixture service, String... labels) {
    return labelled(service.build().spec(), labels);
  }

  /** Each label is {@code name=value}. */
  static ServiceSpec labelled(ServiceSpec spec, String... labels) {
    Map<String, String> all = new TreeMap<>(spec.labelsOrEmpty());
    for (String label : labels) {
      String[] parts = label.split("=", 2);
      all.put(Label.PREFIX + parts[0], parts[1]);
    }
    return spec.withLabels(all);
  }

  public static ServiceSpec inShop(ServiceSpec spec) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.put(Labels.STACK, "shop");
    return spec.withName("shop_" + spec.nameOrEmpty()).withLabels(labels);
  }

  public static ServiceFixture mounting(ServiceFixture service, String... volumes) {
    List<Mount> mounts =
        IntStream.range(0, volumes.length)
            .mapToObj(n ->
                EngineJson.api()
                    .fromJson(
                        "{\"Type\":\"volume\",\"Source\":\"%s\",\"Target\":\"/%d\"}"
                            .formatted(volumes[n], n),
                        Mount.class))
            .toList();
    return service.task(task -> task.withContainerSpec(task.containerOrEmpty().withMounts(mounts)));
  }

  static ServiceFixture startingFirst(ServiceFixture service) {
    return service.updating(config -> config.withOrder(Optional.of("start-first")));
  }
}
