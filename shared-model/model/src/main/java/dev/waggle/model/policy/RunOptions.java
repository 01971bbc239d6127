package dev.waggle.model.policy;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.NodeSpec;
import java.util.List;
import java.util.Optional;

/**
 * The options of {@code docker run} that {@link Label#RUN} asks for. Stored, and sent to agents.
 *
 * @param shmBytes 0 for the engine's default
 * @param devices as {@link RunDevice} reads them
 * @param hostNamespaces of {@code cgroupns}, {@code ipc}, {@code pid} and {@code userns}, sorted
 */
public record RunOptions(
    long shmBytes,
    boolean privileged,
    List<String> devices,
    List<String> deviceCgroupRules,
    boolean allGpus,
    Optional<String> runtime,
    List<String> hostNamespaces,
    List<String> securityOpts) {
  /** The node label that allows privileged options. */
  public static final String OPT_IN_LABEL = Label.PRIVILEGED.example();

  static final String NO_NEW_PRIVILEGES = "no-new-privileges";

  public RunOptions {
    devices = Copies.of(devices);
    deviceCgroupRules = Copies.of(deviceCgroupRules);
    hostNamespaces = Copies.of(hostNamespaces);
    securityOpts = Copies.of(securityOpts);
  }

  /** Whether the options can give root on the node: all but shm-size and no-new-privileges. */
  public boolean needOptIn() {
    return !equals(
        unprivileged(shmBytes, securityOpts.stream().filter(NO_NEW_PRIVILEGES::equals).toList()));
  }

  static RunOptions unprivileged(long shmBytes, List<String> securityOpts) {
    return new RunOptions(
        shmBytes, false, List.of(), List.of(), false, Optional.empty(), List.of(), securityOpts);
  }

  public boolean areAllowedBy(NodeSpec node) {
    return !needOptIn() || Label.PRIVILEGED.is(node.labelsOrEmpty(), "allow");
  }

  /** The generic resource kinds that the devices use as {@code {KIND}}. */
  public List<String> resourceKinds() {
    return devices.stream().flatMap(device -> RunDevice.kind(device).stream()).distinct().toList();
  }
}
