package dev.waggle.agent.adapter.engine.host;

import dev.waggle.agent.os.Programs;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The mounts of a running container, as the kernel shows them, and changes to them.
 *
 * @param pid the container's first process
 * @param mounts none if this node cannot see that process
 */
public record ContainerMounts(long pid, List<MountEntry> mounts) {
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
  private static final int ROOT = 3;
  private static final int POINT = 4;

  /**
   * @param root within the source's file system; ends in {@code //deleted} if that is gone
   * @param point the mount point in the container
   */
  public record MountEntry(String root, String point) {}

  /** Finds no mounts if the pid is not the container's, as in another pid namespace or sandbox. */
  public static ContainerMounts of(Proc proc, long pid, String container) {
    List<MountEntry> mounts =
        proc.read(pid, "mountinfo").stream()
            .flatMap(String::lines)
            .map(line -> line.split(" "))
            .filter(fields -> fields.length > POINT)
            .map(fields -> new MountEntry(fields[ROOT], unescaped(fields[POINT])))
            .toList();
    Pattern engineFile = Pattern.compile("/" + Pattern.quote(container) + "/(hostname|hosts)$");
    boolean isContainerPid =
        mounts.stream().anyMatch(mount -> engineFile.matcher(mount.root()).find());
    return new ContainerMounts(pid, isContainerPid ? mounts : List.of());
  }

  static String unescaped(String field) {
    String bytes =
        ESCAPE
            .matcher(field)
            .replaceAll(octal ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), 8))));
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  /** Returns the mount points whose source has this suffix. */
  public List<String> pointsOf(String suffix) {
    return mounts.stream().filter(m -> m.root().endsWith(suffix)).map(MountEntry::point).toList();
  }

  public boolean canBeChanged() {
    return !mounts.isEmpty()
        && OwnUser.isRoot()
        && List.of("nsenter", "mount", "umount").stream()
            .allMatch(program -> Programs.find(program).isPresent());
  }

  public Programs.ExitResult unmount(String point) {
    return run("umount", "--lazy", point);
  }

  /** Both paths are inside the container. */
  public Programs.ExitResult bind(String source, String point) {
    return run("mount", "--bind", source, point);
  }

  /**
   * Runs the host's program, which enters the mount namespace itself and runs no helper from the
   * container. It reads {@code /proc/self} there, so it must also join the pid namespace.
   */
  private Programs.ExitResult run(String program, String... arguments) {
    String target = Long.toString(pid);
    List<String> command = new ArrayList<>(List.of("nsenter", "--pid", "--target", target));
    command.addAll(List.of(Programs.path(program), "--namespace", target));
    command.addAll(List.of("--internal-only", "--no-mtab", "--no-canonicalize"));
    command.addAll(List.of(arguments));
    return Programs.run(command, "");
  }
}
