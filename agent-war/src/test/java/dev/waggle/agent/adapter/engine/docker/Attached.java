package dev.waggle.agent.adapter.engine.docker;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Optional;

/** Tasks with networks, as the managers assign them. */
public final class Attached {
  private Attached() {}

  /** Returns an attachment with the alias {@code www} and an address ending in {@code host}. */
  static NetworkAttachment to(NetworkRow row, int host) {
    String spec =
        "{'Name':'%s','Ingress':%s,'Internal':%s}"
            .formatted(row.name(), row.ingress(), row.internal());
    return attachment(row.id(), spec, List.of(row.subnet().replace(".0/", "." + host + "/")));
  }

  /**
   * @param more further fields of the network's spec, each after a comma
   */
  public static NetworkAttachment toLocal(String name, String driver, String more) {
    String spec =
        "{'Name':'%s','DriverConfiguration':{'Name':'%s'}%s}".formatted(name, driver, more);
    return attachment(new NetworkId(name.repeat(25).substring(0, 25)), spec, List.of());
  }

  static AssignedTask task(int number, NetworkAttachment... attachments) {
    return task(number, "", attachments);
  }

  /**
   * @param more further fields of the container's spec, each after a comma
   */
  static AssignedTask task(int number, String more, NetworkAttachment... attachments) {
    String spec =
        "{'Image':'%s','Command':['sleep','600'],'StopSignal':'KILL'%s}"
            .formatted(LocalDockerd.IMAGE, more);
    AssignedTask task =
        TestTasks.assigned(number, TaskState.RUNNING, read(spec, ContainerSpec.class));
    return task.withTask(task.task().withNetworksAttachments(Optional.of(List.of(attachments))));
  }

  static AssignedTask withHostPort(AssignedTask task) {
    PortConfig port =
        read("{'TargetPort':80,'PublishedPort':8080,'PublishMode':'host'}", PortConfig.class);
    return new AssignedTask(task.task(), task.serviceName(), List.of(port), Optional.empty());
  }

  private static NetworkAttachment attachment(NetworkId id, String spec, List<String> addresses) {
    Network network =
        new Network(
            id,
            Version.NONE,
            TestTasks.THEN,
            TestTasks.THEN,
            read(spec, NetworkSpec.class),
            Optional.empty(),
            Optional.empty());
    return new NetworkAttachment(network, addresses, Optional.of(List.of("www")), Optional.empty());
  }

  private static <T> T read(String json, Class<T> type) {
    return EngineJson.api().fromJson(json.replace('\'', '"'), type);
  }
}
