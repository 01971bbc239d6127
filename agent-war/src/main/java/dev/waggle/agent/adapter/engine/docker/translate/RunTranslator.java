package dev.waggle.agent.adapter.engine.docker.translate;

import com.github.dockerjava.api.model.HostConfig;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.model.policy.RunDevice;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.spec.GenericResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates {@link RunOptions} into the request fields that the docker CLI would send. */
final class RunTranslator {
  private static final Map<String, String> MODES =
      Map.of(
          "pid", "PidMode", "ipc", "IpcMode", "userns", "UsernsMode", "cgroupns", "CgroupnsMode");

  private RunTranslator() {}

  static void fill(HostConfig host, RunOptions run, List<GenericResource> resources) {
    host.withPrivileged(run.privileged()).withShmSize(run.shmBytes());
    run.runtime().ifPresent(host::withRuntime);
    MODES.forEach((namespace, field) ->
        MountTranslator.setRaw(
            host,
            field,
            run.hostNamespaces().contains(namespace) ? Optional.of("host") : Optional.empty()));
    nonEmpty(run.deviceCgroupRules()).ifPresent(host::withDeviceCgroupRules);
    List<String> specOpts = Objects.requireNonNullElse(host.getSecurityOpts(), List.of());
    nonEmpty(Stream.concat(specOpts.stream(), run.securityOpts().stream()).distinct().toList())
        .ifPresent(host::withSecurityOpts);

    List<Map<String, String>> files = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (RunDevice device : devices(run, resources)) {
      switch (device) {
        case RunDevice.HostFile file ->
            files.add(
                Map.of(
                    "PathOnHost",
                    file.onHost(),
                    "PathInContainer",
                    file.inContainer(),
                    "CgroupPermissions",
                    file.permissions()));
        case RunDevice.Cdi cdi -> names.add(cdi.name());
      }
    }
    List<Map<String, Object>> requests = new ArrayList<>();
    if (run.allGpus()) {
      requests.add(
          Map.of("Count", -1, "Capabilities", List.of(List.of("gpu")), "Options", Map.of()));
    }
    nonEmpty(names).ifPresent(ids -> requests.add(Map.of("Driver", "cdi", "DeviceIDs", ids)));
    MountTranslator.setRaw(host, "Devices", nonEmpty(files));
    MountTranslator.setRaw(host, "DeviceRequests", nonEmpty(requests));
  }

  private static List<RunDevice> devices(RunOptions run, List<GenericResource> resources) {
    try {
      return run.devices().stream()
          .flatMap(text -> RunDevice.of(text, resources).stream())
          .toList();
    } catch (IllegalArgumentException e) {
      throw EngineFailure.fatal(
          "the node's generic resources name no device: " + e.getMessage(), e);
    }
  }

  private static <T> Optional<List<T>> nonEmpty(List<T> values) {
    return values.isEmpty() ? Optional.empty() : Optional.of(values);
  }
}
