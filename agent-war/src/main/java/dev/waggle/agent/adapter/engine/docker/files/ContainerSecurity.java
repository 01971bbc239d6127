package dev.waggle.agent.adapter.engine.docker.files;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.protocol.AssignedTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The engine's security options that affect the files of secrets and configs.
 *
 * @param selinux whether a container reads only files that have its label
 * @param rootUid the host's user that is root in a container; 0 without {@code userns-remap}
 * @param rootGid the host's group that is root in a container
 */
public record ContainerSecurity(boolean selinux, int rootUid, int rootGid) {
  public static final ContainerSecurity NONE = new ContainerSecurity(false, 0, 0);

  /** The API tells the remapped root only as the name of the engine's data directory. */
  private static final Pattern REMAPPED = Pattern.compile("/([0-9]{1,10})\\.([0-9]{1,10})$");

  public static ContainerSecurity of(JsonNode info) {
    boolean selinux = has(info, "selinux");
    if (!has(info, "userns")) {
      return new ContainerSecurity(selinux, 0, 0);
    }
    String directory = info.path("DockerRootDir").asText("");
    Matcher root = REMAPPED.matcher(directory);
    if (!root.find()) {
      throw EngineFailure.fatal(
          "cannot set the owner of secrets and configs: the engine uses userns-remap, but its data directory "
              + directory
              + " does not end in UID.GID");
    }
    // Ids are unsigned. The cast may go negative, but the kernel reads the same 32 bits.
    return new ContainerSecurity(
        selinux, (int) Long.parseLong(root.group(1)), (int) Long.parseLong(root.group(2)));
  }

  /** Whether the engine has SELinux or {@code userns-remap}. Unlike {@link #of} it never throws. */
  public static boolean hasAnyOption(JsonNode info) {
    return has(info, "selinux") || has(info, "userns");
  }

  /** With {@code --userns host} a container has the host's users, whatever the engine remaps. */
  public ContainerSecurity forTask(AssignedTask task) {
    return task.run().filter(run -> run.hostNamespaces().contains("userns")).isPresent()
        ? new ContainerSecurity(selinux, 0, 0)
        : this;
  }

  boolean remapsUsers() {
    return rootUid != 0;
  }

  /** An option is {@code name=seccomp,profile=builtin} or just {@code name=userns}. */
  private static boolean has(JsonNode info, String name) {
    return info.path("SecurityOptions")
        .valueStream()
        .anyMatch(option -> (option.asText("") + ",").startsWith("name=" + name + ","));
  }
}
