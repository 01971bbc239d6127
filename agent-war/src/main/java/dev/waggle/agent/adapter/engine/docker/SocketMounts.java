package dev.waggle.agent.adapter.engine.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.HostConfig;
import dev.waggle.dispatch.AssignedTask;
import dev.waggle.model.spec.ContainerSpec;
import dev.waggle.model.spec.Mount;
import dev.waggle.model.spec.MountType;
import dev.waggle.model.spec.TaskSpec;
import dev.waggle.node.SharedSocket;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Gives tasks that mount the engine's socket the node's own, see {@link SharedSocket}. */
record SocketMounts(SharedSocket shared) {

  /** Whether the task mounts the engine's socket. */
  boolean isAskedBy(AssignedTask task) {
    return !asked(task).isEmpty();
  }

  /** Puts it in the place of the engine's, in a request that is filled in already. */
  void swap(AssignedTask task, CreateContainerCmd request) {
    List<String> asked = asked(task);
    if (asked.isEmpty()) {
      return;
    }
    List<String> linked = linked(task);
    HostConfig host = Objects.requireNonNull(request.getHostConfig());
    List<com.github.dockerjava.api.model.Mount> mounts = new ArrayList<>();
    for (com.github.dockerjava.api.model.Mount mount : Objects.requireNonNull(host.getMounts())) {
      String target = String.valueOf(mount.getTarget());
      if (!asked.contains(target)) {
        mounts.add(mount);
      } else if (!linked.contains(target)) {
        mounts.add(MountTranslator.file(shared.file(), target));
      }
    }
    if (!linked.isEmpty()) {
      mounts.add(MountTranslator.file(shared.directory(), SharedSocket.INSIDE));
    }
    host.withMounts(mounts);
  }

  /** Makes the links, in a container that has not been started; again if they are there. */
  void link(AssignedTask task, DockerClient client, String container) {
    for (String target : linked(task)) {
      client
          .copyArchiveToContainerCmd(container)
          .withTarInputStream(new ByteArrayInputStream(shared.link(target)))
          .withRemotePath("/")
          .exec();
    }
  }

  private List<String> asked(AssignedTask task) {
    return container(task).mountsOrEmpty().stream()
        .filter(mount -> mount.kind().filter(MountType.BIND::equals).isPresent())
        .filter(mount -> shared.isAskedFor(mount.source().orElse("")))
        .map(SocketMounts::target)
        .toList();
  }

  private List<String> linked(AssignedTask task) {
    ContainerSpec container = container(task);
    List<String> targets = container.mountsOrEmpty().stream().map(SocketMounts::target).toList();
    return asked(task).stream()
        .filter(
            target -> SharedSocket.takesLink(target, targets, container.readOnly().orElse(false)))
        .toList();
  }

  private static String target(Mount mount) {
    return mount.target().orElse("");
  }

  private static ContainerSpec container(AssignedTask task) {
    return task.task().spec().orElse(TaskSpec.EMPTY).containerOrEmpty();
  }
}
