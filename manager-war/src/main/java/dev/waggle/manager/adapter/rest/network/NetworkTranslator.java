package dev.waggle.manager.adapter.rest.network;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.NetworkIpam;
import dev.waggle.model.api.NetworkIpamConfig;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.ConfigFrom;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The translation between the API's network objects and the swarm's stored ones. */
public final class NetworkTranslator {
  private NetworkTranslator() {}

  /**
   * The spec that a request asks for, without its empty values.
   *
   * @throws RejectedException if the request asks for something that a spec cannot hold
   */
  public static NetworkSpec spec(NetworkCreateRequest body) {
    if (!body.enableIpv4().orElse(true)) {
      throw RejectedException.badParameter("IPv4 cannot be disabled in a Swarm scoped network");
    }
    return new NetworkSpec(
        body.name(),
        Optional.of(body.labels().orElse(Map.of())),
        Optional.of(new Driver(text(body.driver()), nonEmpty(body.options()), Extra.NONE)),
        body.enableIpv6().filter(on -> on),
        body.internal().filter(on -> on),
        body.attachable().filter(on -> on),
        body.ingress().filter(on -> on),
        body.ipam().map(NetworkTranslator::toStored),
        body.configFrom().filter(from -> text(from.network()).isPresent()),
        Optional.of(body.scope().filter("local"::equals).orElse("swarm")),
        Extra.NONE);
  }

  /** The request that gives this spec. */
  public static NetworkCreateRequest request(NetworkSpec spec) {
    return new NetworkCreateRequest(
        spec.name(),
        Optional.empty(),
        spec.driverConfiguration().flatMap(Driver::name),
        Optional.empty(),
        Optional.empty(),
        spec.ipv6Enabled(),
        spec.ipamOptions().map(options -> ipam(Optional.of(options))),
        spec.internal(),
        spec.attachable(),
        spec.ingress(),
        Optional.empty(),
        spec.configFrom(),
        spec.driverConfiguration().flatMap(Driver::options),
        spec.labels(),
        Extra.NONE);
  }

  private static IpamOptions toStored(NetworkIpam ipam) {
    return new IpamOptions(
        Optional.of(
            new Driver(
                Optional.of(text(ipam.driver()).orElse("default")),
                nonEmpty(ipam.options()),
                Extra.NONE)),
        ipam.config()
            .filter(all -> !all.isEmpty())
            .map(all -> all.stream().map(NetworkIpamConfig::toSpec).toList()),
        Extra.NONE);
  }

  /** Describes a swarm network as Docker does on a node that has no container on it. */
  static NetworkInspect toApi(Network network, ApiVersion version) {
    NetworkSpec spec = network.spec();
    Optional<Driver> driver = network.driverState().or(spec::driverConfiguration);
    return new NetworkInspect(
        network.name(),
        network.id().value(),
        network.createdAt(),
        "swarm",
        driver.flatMap(Driver::name).orElse(OverlayLabels.DRIVER),
        version.isBelow("1.48") ? Optional.empty() : Optional.of(true),
        spec.ipv6Enabled().orElse(false),
        ipam(network.ipamOptions()),
        spec.isInternal(),
        spec.isAttachable(),
        spec.isIngress(),
        spec.configFrom().orElse(new ConfigFrom(Optional.of(""), Extra.NONE)),
        false,
        Optional.empty(),
        nonEmpty(driver.flatMap(Driver::options)),
        nonEmpty(spec.labels()),
        Optional.empty(),
        Extra.NONE);
  }

  private static NetworkIpam ipam(Optional<IpamOptions> options) {
    Optional<Driver> driver = options.flatMap(IpamOptions::driver);
    return new NetworkIpam(
        Optional.of(driver.flatMap(Driver::name).orElse("")),
        nonEmpty(driver.flatMap(Driver::options)),
        options.map(
            ipam -> ipam.configs().orElse(List.of()).stream().map(NetworkIpamConfig::of).toList()),
        Extra.NONE);
  }

  private static Optional<String> text(Optional<String> text) {
    return text.filter(some -> !some.isEmpty());
  }

  private static Optional<Map<String, String>> nonEmpty(Optional<Map<String, String>> map) {
    return map.filter(some -> !some.isEmpty());
  }
}
