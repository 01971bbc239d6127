package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.Some;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;

/**
 * A published port, and where it is open now.
 *
 * @param published 0 if each task gets a port of its host's choice
 * @param open the nodes on which the port is open
 */
public record OpenPort(
    long published,
    long target,
    String protocol,
    String mode,
    String service,
    Some open,
    String text) {
  static OpenPort of(SwarmHealth swarmHealth, ServiceHealth service, PortConfig port) {
    boolean inMesh = port.publishModeOrDefault() == PublishMode.INGRESS;
    Some open =
        inMesh
            ? swarmHealth.meshNodes()
            : Some.of(
                service.replicas().attempts().stream()
                    .filter(one -> one.isRunning() || one.phase() == Attempt.Phase.UNHEALTHY)
                    .flatMap(one -> one.task().nodeId().stream())
                    .distinct()
                    .map(swarmHealth::nameOf));
    int all = swarmHealth.nodes().size();
    String where =
        open.total() == all && all > 1
            ? "all " + all + " nodes"
            : open.total() + " of " + Words.count(all, "node");
    return new OpenPort(
        port.publishedPortOrZero(),
        port.targetPortOrZero(),
        port.protocolOrDefault().apiName(),
        port.publishModeOrDefault().apiName(),
        service.name(),
        open,
        open.total() == 0
            ? "Not open on any node"
            : "Open on "
                + port.hostIp().map(ip -> ip + " of ").orElse("")
                + (open.total() == 1 ? open.names().getFirst() : where)
                + (inMesh && service.replicas().running() == 0 ? ", but no task runs" : ""));
  }

  /** Returns a text such as "8080→80/tcp". */
  static String brief(PortConfig port) {
    return port.hostIp().map(ip -> ip + ":").orElse("")
        + (port.publishedPortOrZero() == 0 ? "*" : Long.toString(port.publishedPortOrZero()))
        + "→"
        + port.targetPortOrZero()
        + "/"
        + port.protocolOrDefault().apiName();
  }
}
