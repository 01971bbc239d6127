package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.model.spec.network.PublishMode;
import java.util.Set;
import java.util.stream.Collectors;

/** A port that a task takes on its own node. */
record TakenPort(PortProtocol protocol, long number) {

  /** Returns the host-mode ports that have a fixed published number. */
  static Set<TakenPort> of(EndpointSpec endpoint) {
    return endpoint.portsOrEmpty().stream()
        .filter(port -> port.publishModeOrDefault() == PublishMode.HOST)
        .filter(port -> port.publishedPortOrZero() != 0)
        .map(port -> new TakenPort(port.protocolOrDefault(), port.publishedPortOrZero()))
        .collect(Collectors.toUnmodifiableSet());
  }
}
