package dev.waggle.agent.adapter.engine.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.model.HostConfig;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.MountTranslator;
import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.volume.BindOptions;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import dev.waggle.node.SharedSocket;
import dev.waggle.node.SocketLink;
import dev.waggle.node.SocketPlan;
import dev.waggle.node.SocketPlan.Bind;
import dev.waggle.protocol.AssignedTask;
import java.io.ByteArrayInputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Replaces a task's mounts of the engine's socket with the node's API socket. */
final class SocketMounts implements AutoCloseable {
  private static final Logger LOG = System.getLogger(SocketMounts.class.getName());

  private final SharedSocket socket;
  private final SocketRemounter remounter;

  /** Tasks that got the engine's socket, because the engine could not mount the node's. */
  private final Set<TaskRef> withEngineSocket = ConcurrentHashMap.newKeySet();

  SocketMounts(SharedSocket socket, EngineQueries queries) {
    this.socket = socket;
    this.remounter = new SocketRemounter(socket, queries, Proc.HOST);
    remounter.start();
  }

  /** Returns the error if the container has lost the API socket for good. */
  Optional<String> defectOf(String container) {
    return remounter.lostSocket(container)
        ? Optional.of("the container lost the API socket when its node or engine restarted")
        : Optional.empty();
  }

  @Override
  public void close() {
    remounter.close();
  }

  /**
   * Creates the task's container.
   *
   * @param send fills in a request, lets its argument change it, and sends it
   */
  <T> T create(AssignedTask task, Function<Consumer<CreateContainerCmd>, T> send) {
    SocketPlan plan = plan(task);
    try {
      return send.apply(request -> apply(plan, request));
    } catch (BadRequestException refused) {
      if (plan.equals(SocketPlan.NONE)) {
        throw refused;
      }
      T created = send.apply(_ -> {}); // throws again if the task itself is invalid
      LOG.log(
          Level.WARNING,
          "the engine cannot mount this node''s API socket, so task {0} gets the engine''s own socket: {1}",
          task.id(),
          refused.getMessage());
      withEngineSocket.add(TaskRef.of(task));
      return created;
    }
  }

  /** Creates the socket's symlinks in a container that is not started yet. Idempotent. */
  void link(AssignedTask task, DockerClient client, String container) {
    if (withEngineSocket.contains(TaskRef.of(task))) {
      return;
    }
    for (String target : plan(task).links()) {
      client
          .copyArchiveToContainerCmd(container)
          .withTarInputStream(new ByteArrayInputStream(SocketLink.tar(socket, target)))
          .withRemotePath("/")
          .exec();
    }
  }

  void forget(TaskRef task) {
    withEngineSocket.remove(task);
  }

  private SocketPlan plan(AssignedTask task) {
    ContainerSpec container = task.spec().containerOrEmpty();
    List<Bind> mounts = container.mountsOrEmpty().stream().map(SocketMounts::bind).toList();
    return SocketPlan.of(socket, mounts, container.readOnly().orElse(false), false);
  }

  private static Bind bind(Mount mount) {
    boolean bind = mount.kind().filter(MountType.BIND::equals).isPresent();
    return Bind.of(
        bind ? mount.source().orElse("") : "",
        mount.target().orElse(""),
        mount.bindOptions().flatMap(BindOptions::propagation).orElse(""));
  }

  private static void apply(SocketPlan plan, CreateContainerCmd request) {
    if (plan.equals(SocketPlan.NONE)) {
      return;
    }
    HostConfig host = Objects.requireNonNull(request.getHostConfig());
    var mounts = new ArrayList<>(Objects.requireNonNull(host.getMounts()));
    mounts.removeIf(mount -> plan.dropped().contains(String.valueOf(mount.getTarget())));
    plan.added().forEach(it -> mounts.add(MountTranslator.file(Path.of(it.source()), it.target())));
    host.withMounts(mounts);
    if (!plan.links().isEmpty()) {
      Map<String, String> labels = new LinkedHashMap<>(Objects.requireNonNull(request.getLabels()));
      labels.put(SharedSocket.LABEL, String.join(",", plan.links()));
      request.withLabels(labels);
    }
  }
}
